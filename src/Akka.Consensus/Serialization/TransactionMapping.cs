using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.PaxosCommit;
using Akka.Consensus.Core.AtomicCommit.Requests;
using Akka.Consensus.Core.AtomicCommit.ThreePhase;
using Google.Protobuf;
using static Akka.Consensus.Serialization.TransactionCodec;
using Body = Akka.Consensus.Serialization.Proto.TransactionMessage.BodyOneofCase;
using IMessage = Akka.Consensus.Core.IMessage;

namespace Akka.Consensus.Serialization;

/// <summary>Maps the messages of atomic commit to protobuf and back.</summary>
internal static class TransactionMapping
{
    public static bool TryWrite(IMessage message, Proto.Packet to)
    {
        if (message is Frame frame)
            to.Frame = new() { Items = { frame.Items.Select(Write) } };
        else
            to.Transaction = ToProto(message);
        return to.BodyCase != Proto.Packet.BodyOneofCase.None;
    }

    public static Frame Read(Proto.Frame from) => new([.. from.Items.Select(item => new FrameItem(item.Participant, Read(item.Message)))]);

    private static Proto.TransactionMessage? ToProto(IMessage message)
    {
        return message switch
        {
            StoreBatch store => new() { StoreBatch = TransactionEventMapping.ToProto(store.Batch, store.Number) },
            BatchStored stored => new()
            {
                BatchStored = new() { Number = stored.Number, Begun = { stored.Begun }, Prepared = { stored.Prepared } },
            },
            NeedPredecessor need => new() { NeedPredecessor = Encode(need.Transaction) },
            Run { Request: { } request } run => new()
            {
                RunAttempt = new()
                {
                    Run = Write(run),
                    Request = RequestMapping.ToProto(request),
                    MaxSilenceTicks = run.MaxSilence.Ticks,
                    TraceParent = run.TraceParent ?? "",
                },
            },
            Prepare { Request: { } request } part => new()
            {
                PrepareAttempt = new()
                {
                    Prepare = ToProto(part.Transaction, part.Operation),
                    Request = RequestMapping.ToProto(request),
                    IsBatched = part.IsBatched,
                    MayStack = part.IsBatched, // for participants of release 2.0
                    Forgotten = { part.Forgotten.Select(id => id.Value) },
                    TraceParent = part.TraceParent ?? "",
                },
            },
            Preparing preparing => new() { Preparing = Encode(preparing.Transaction) },
            Wound wound => new() { Wound = Encode(wound.Transaction), WoundTimestamp = wound.Timestamp },
            GetReceipt get => new() { GetReceipt = RequestMapping.ToProto(get) },
            ReceiptQuery query => new() { ReceiptQuery = RequestMapping.ToProto(query) },
            ReceiptReport report => new() { ReceiptReport = RequestMapping.ToProto(report) },
            Run run => new() { Run = Write(run) },
            Ask ask => new() { Ask = Write(ask) },
            Outcome outcome => new() { Outcome = Write(outcome) },
            TakeSerial take => new()
            {
                TakeSerial = new() { Client = take.Client.Value, Number = take.Number, IsBlock = take.IsBlock },
            },
            SerialTaken taken => new() { SerialTaken = Write(taken) },
            OutcomeForgotten forgotten => new() { OutcomeForgotten = forgotten.Number },
            IdInUse used => new() { IdInUse = used.Number },
            UnderWay underWay => new() { UnderWay = underWay.Number },
            Prepare prepare => new() { Prepare = ToProto(prepare.Transaction, prepare.Operation) },
            Voted voted => new() { Voted = Write(voted) },
            Decide decide => new() { Decide = Write(decide) },
            HandedOver handed => new()
            {
                HandedOver = new() { Transaction = Encode(handed.Transaction), Configuration = handed.Configuration },
            },
            Acknowledged done => new() { Acknowledged = Write(done.Transaction, done.Decision) },
            Forget forget => new() { Forget = forget.Id.Value },
            NeedDecision { IsUrgent: true } need => new() { NeedHandOver = Encode(need.Transaction) },
            NeedDecision need => new() { NeedDecision = Encode(need.Transaction) },
            Unknown unknown => new() { Unknown = Encode(unknown.Transaction) },
            NeverBegun never => new() { NeverBegun = Encode(never.Transaction) },
            Waiting waiting => new() { Waiting = waiting.Id.Value, HasVotesAbove = waiting.HasVotesAbove },
            ProposeVote vote => new() { ProposeVote = Write(vote.Transaction, vote.Vote, vote.Reason, vote.Detail) },
            Collected collected => new() { Collected = Write(collected) },
            ForgetVotes forget => new() { ForgetVotes = Write(forget) },
            PrepareVotes prepare => new()
            {
                PrepareVotes = ToProto(prepare.Transaction, prepare.Prepare.Ballot,
                prepare.Prepare.Instances)
            },
            AcceptVotes accept =>
                new() { AcceptVotes = ToProto(accept.Transaction, accept.Accept.Ballot, accept.Accept.Proposals) },
            Concluded concluded => new() { Concluded = Write(concluded) },
            PreCommit commit => new() { PreCommit = Encode(commit.Transaction) },
            PreCommitAcknowledged done => new() { PreCommitAcknowledged = Encode(done.Transaction) },
            StateReport report => new() { StateReport = Write(report) },
            NoDecision none => new() { NoDecision = Encode(none.Transaction) },
            ListTransactions list => new()
            {
                List = new Proto.ListTransactions { IsForwarded = list.IsForwarded, Suspects = { list.Suspects } },
            },
            TransactionList listed => new() { Listed = TransactionListMapping.ToProto(listed) },
            _ => null,
        };
    }

    public static IMessage Read(Proto.TransactionMessage from) => from.BodyCase switch
    {
        Body.StoreBatch => new StoreBatch(from.StoreBatch.Number, TransactionEventMapping.BatchFrom(from.StoreBatch)),
        Body.BatchStored => new BatchStored(from.BatchStored.Number, [.. from.BatchStored.Begun], [.. from.BatchStored.Prepared]),
        Body.NeedPredecessor => new NeedPredecessor(Decode(from.NeedPredecessor)),
        Body.Run => Read(from.Run),
        Body.RunAttempt => Read(from.RunAttempt.Run) with
        {
            Request = RequestMapping.FromProto(from.RunAttempt.Request),
            MaxSilence = TimeSpan.FromTicks(from.RunAttempt.MaxSilenceTicks),
            TraceParent = from.RunAttempt.TraceParent is [_, ..] parent ? parent : null,
        },
        Body.PrepareAttempt => new Prepare(Decode(from.PrepareAttempt.Prepare.Transaction),
            FromProto(from.PrepareAttempt.Prepare.Operation), RequestMapping.FromProto(from.PrepareAttempt.Request))
        {
            IsBatched = from.PrepareAttempt.IsBatched,
            Forgotten = from.PrepareAttempt.Forgotten.Select(id => new TransactionId(id)).ToArray(),
            TraceParent = from.PrepareAttempt.TraceParent is [_, ..] parent ? parent : null,
        },
        Body.Preparing => new Preparing(Decode(from.Preparing)),
        Body.Wound => new Wound(Decode(from.Wound), from.WoundTimestamp),
        Body.GetReceipt => RequestMapping.FromProto(from.GetReceipt),
        Body.ReceiptQuery => RequestMapping.FromProto(from.ReceiptQuery),
        Body.ReceiptReport => RequestMapping.FromProto(from.ReceiptReport),
        Body.Ask => new Ask(new ClientId(from.Ask.Client), from.Ask.Number, Decode(from.Ask.Transaction))
        {
            NonParticipants = [.. from.Ask.NonParticipants],
        },
        Body.Outcome => new Outcome(from.Outcome.Number, from.Outcome.HasDecision ? (Decision)from.Outcome.Decision : null,
            from.Outcome.HasReason ? from.Outcome.Reason : null)
        {
            Details = RequestMapping.FromProto(from.Outcome.Details),
        },
        Body.TakeSerial => new TakeSerial(new ClientId(from.TakeSerial.Client), from.TakeSerial.Number, from.TakeSerial.IsBlock),
        Body.SerialTaken =>
            new SerialTaken(from.SerialTaken.Number, from.SerialTaken.Serial, new NodeId(from.SerialTaken.Coordinator),
            [.. from.SerialTaken.Voters.Select(v => new NodeId(v))], from.SerialTaken.Following),
        Body.OutcomeForgotten => new OutcomeForgotten(from.OutcomeForgotten),
        Body.IdInUse => new IdInUse(from.IdInUse),
        Body.UnderWay => new UnderWay(from.UnderWay),
        Body.Prepare => new Prepare(Decode(from.Prepare.Transaction), FromProto(from.Prepare.Operation)),
        Body.Voted => new Voted(Decode(from.Voted.Transaction), (Vote)from.Voted.Vote, ReasonOf(from.Voted),
            RequestMapping.FromProto(from.Voted.Detail))
        {
            After = from.Voted.After.IsEmpty ? null : Decode(from.Voted.After),
            HoldsReads = from.Voted.HoldsReads,
        },
        Body.Decide => new Decide(Decode(from.Decide.Transaction), (Decision)from.Decide.Decision)
        {
            IsHandOver = from.Decide.IsHandOver,
            IsAnswered = from.Decide.IsAnswered,
        },
        Body.HandedOver => new HandedOver(Decode(from.HandedOver.Transaction), from.HandedOver.Configuration),
        Body.NeedHandOver => new NeedDecision(Decode(from.NeedHandOver)) { IsUrgent = true },
        Body.Acknowledged => new Acknowledged(Decode(from.Acknowledged.Transaction), (Decision)from.Acknowledged.Decision),
        Body.Forget => new Forget(new TransactionId(from.Forget)),
        Body.NeedDecision => new NeedDecision(Decode(from.NeedDecision)),
        Body.Unknown => new Unknown(Decode(from.Unknown)),
        Body.NeverBegun => new NeverBegun(Decode(from.NeverBegun)),
        Body.Waiting => new Waiting(new TransactionId(from.Waiting), from.HasVotesAbove),
        Body.ProposeVote =>
            new ProposeVote(Decode(from.ProposeVote.Transaction), (Vote)from.ProposeVote.Vote, ReasonOf(from.ProposeVote),
                RequestMapping.FromProto(from.ProposeVote.Detail)),
        Body.Collected => new Collected(Decode(from.Collected.Transaction), RegisterMapping.Proposals(from.Collected.Votes))
        {
            Details = RequestMapping.FromProto(from.Collected.Details),
        },
        Body.ForgetVotes => new ForgetVotes(Decode(from.ForgetVotes.Transaction), from.ForgetVotes.IsUnknown
            ? null : (Decision)from.ForgetVotes.Decision,
            from.ForgetVotes.HasReason ? from.ForgetVotes.Reason : null),
        Body.PrepareVotes => new PrepareVotes(Decode(from.PrepareVotes.Transaction),
            new Core.SinglePaxos.Prepare(CommandMapping.FromProto(from.PrepareVotes.Instances.Ballot),
                RegisterMapping.FromProto(from.PrepareVotes.Instances.Instances_))),
        Body.AcceptVotes => new AcceptVotes(Decode(from.AcceptVotes.Transaction),
            new Core.SinglePaxos.Accept(CommandMapping.FromProto(from.AcceptVotes.Votes.Ballot),
                RegisterMapping.Proposals(from.AcceptVotes.Votes))),
        Body.Concluded => new Concluded(from.Concluded.Name, (Decision)from.Concluded.Decision,
            from.Concluded.HasReason ? from.Concluded.Reason : null),
        Body.PreCommit => new PreCommit(Decode(from.PreCommit)),
        Body.PreCommitAcknowledged => new PreCommitAcknowledged(Decode(from.PreCommitAcknowledged)),
        Body.StateReport =>
            new StateReport(Decode(from.StateReport.Transaction), from.StateReport.IsPreCommitted, from.StateReport.HasRecovered),
        Body.NoDecision => new NoDecision(Decode(from.NoDecision)),
        Body.List => new ListTransactions { IsForwarded = from.List.IsForwarded, Suspects = [.. from.List.Suspects] },
        Body.Listed => TransactionListMapping.FromProto(from.Listed),
        _ => throw CommandMapping.Unknown("message about a transaction"),
    };

    /// <summary>Maps a participant's operation, with its transaction.</summary>
    public static Proto.PrepareTransaction ToProto(Transaction transaction, Operation operation) =>
        new() { Transaction = Encode(transaction), Operation = ToProto(operation) };

    /// <summary>Maps a received or stored operation.</summary>
    public static Operation FromProto(Proto.Operation? proto) =>
        new(CommandMapping.Whole(proto).Serializer, proto.Manifest, new Value(proto.Content.Span))
        {
            Members = proto.Members.IsEmpty ? null : new Value(proto.Members.Span),
        };

    /// <summary>Maps a participant's operation.</summary>
    public static Proto.Operation ToProto(Operation operation) => new()
    {
        Serializer = operation.Serializer,
        Manifest = operation.Manifest,
        Content = UnsafeByteOperations.UnsafeWrap(operation.Content.Bytes),
        Members = operation.Members is { } members ? UnsafeByteOperations.UnsafeWrap(members.Bytes) : ByteString.Empty,
    };

    private static Proto.FrameItem Write(FrameItem item) => new() { Participant = item.Participant, Message = ToProto(item.Message) };

    private static Run Read(Proto.RunTransaction run) => new(new ClientId(run.Client), run.Number, Decode(run.Transaction),
        [.. run.Operations.Select(FromProto)], run.HasTimeoutTicks ? TimeSpan.FromTicks(run.TimeoutTicks) : TimeSpan.MaxValue);

    private static Proto.RunTransaction Write(Run run)
    {
        var proto = new Proto.RunTransaction
        {
            Client = run.Client.Value,
            Number = run.Number,
            Transaction = Encode(run.Transaction),
        };
        if (Command.IsInRange(run.Timeout.Ticks)) // a timeout too long to be sent is no limit
            proto.TimeoutTicks = run.Timeout.Ticks;
        proto.Operations.AddRange(run.Operations.Select(ToProto));
        return proto;
    }

    private static Proto.AskTransaction Write(Ask ask) => new()
    {
        Client = ask.Client.Value,
        Number = ask.Number,
        Transaction = Encode(ask.Transaction),
        NonParticipants = { ask.NonParticipants },
    };

    private static Proto.TransactionOutcome Write(Outcome outcome)
    {
        var proto = new Proto.TransactionOutcome { Number = outcome.Number, Details = { outcome.Details.Select(RequestMapping.ToProto) } };
        if (outcome.Decision is { } decision)
            proto.Decision = (int)decision;
        if (outcome.Reason is { } reason)
            proto.Reason = reason;
        return proto;
    }

    private static Proto.TransactionVote Write(Transaction transaction, Vote vote, string? reason, VoteDetail? detail)
    {
        var proto = new Proto.TransactionVote { Transaction = Encode(transaction), Vote = (int)vote };
        proto.Detail = RequestMapping.ToProto(detail);
        if (reason is not null)
            proto.Reason = reason;
        return proto;
    }

    private static Proto.TransactionVote Write(Voted voted)
    {
        var proto = Write(voted.Transaction, voted.Vote, voted.Reason, voted.Detail);
        (proto.After, proto.HoldsReads) = (voted.After is { } after ? Encode(after) : ByteString.Empty, voted.HoldsReads);
        return proto;
    }

    private static string? ReasonOf(Proto.TransactionVote vote) => vote.HasReason ? vote.Reason : null;

    private static Proto.TransactionDecision Write(Transaction transaction, Decision decision) =>
        new() { Transaction = Encode(transaction), Decision = (int)decision };

    private static Proto.TransactionDecision Write(Decide decide)
    {
        var proto = Write(decide.Transaction, decide.Decision);
        (proto.IsHandOver, proto.IsAnswered) = (decide.IsHandOver, decide.IsAnswered);
        return proto;
    }

    /// <summary>Maps the votes of a transaction in a ballot.</summary>
    public static Proto.VotesOfTransaction ToProto(Transaction transaction, Ballot ballot,
        IReadOnlyList<Core.SinglePaxos.Proposal> proposals) =>
        new() { Transaction = Encode(transaction), Votes = RegisterMapping.ToProto(ballot, proposals) };

    /// <summary>Maps the instances of a transaction in a ballot.</summary>
    public static Proto.InstancesOfTransaction ToProto(Transaction transaction, Ballot ballot,
        IReadOnlyList<Core.SinglePaxos.InstanceId> instances) =>
        new() { Transaction = Encode(transaction), Instances = RegisterMapping.ToProto(ballot, instances) };

    private static Proto.SerialAnswer Write(SerialTaken taken)
    {
        var proto = new Proto.SerialAnswer { Number = taken.Number, Serial = taken.Serial, Coordinator = taken.Coordinator.Value };
        proto.Following = taken.Following;
        proto.Voters.AddRange(taken.Voters.Select(v => v.Value));
        return proto;
    }

    private static Proto.ConcludedVotes Write(Concluded concluded)
    {
        var proto = new Proto.ConcludedVotes { Name = concluded.Name, Decision = (int)concluded.Decision };
        if (concluded.Reason is { } reason)
            proto.Reason = reason;
        return proto;
    }

    private static Proto.ForgetVotes Write(ForgetVotes forget)
    {
        var proto = new Proto.ForgetVotes
        {
            Transaction = Encode(forget.Transaction),
            Decision = (int)forget.Decision.GetValueOrDefault(),
            IsUnknown = forget.Decision is null,
        };
        if (forget.Reason is { } reason)
            proto.Reason = reason;
        return proto;
    }

    private static Proto.BranchReport Write(StateReport report) => new()
    {
        Transaction = Encode(report.Transaction),
        IsPreCommitted = report.IsPreCommitted,
        HasRecovered = report.HasRecovered,
    };

    private static Proto.CollectedVotes Write(Collected collected) => new()
    {
        Transaction = Encode(collected.Transaction),
        Votes = RegisterMapping.ToProto(null, collected.Votes),
        Details = { collected.Details.Select(RequestMapping.ToProto) },
    };
}
