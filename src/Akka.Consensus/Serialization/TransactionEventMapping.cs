using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Entities;
using Akka.Consensus.Core.AtomicCommit.PaxosCommit;
using static Akka.Consensus.Serialization.TransactionCodec;
using Body = Akka.Consensus.Serialization.Proto.TransactionEvent.BodyOneofCase;

namespace Akka.Consensus.Serialization;

/// <summary>Maps the journal events of atomic commit to protobuf and back.</summary>
internal static class TransactionEventMapping
{
    public static Proto.TransactionEvent? ToProto(IEvent stored) => stored switch
    {
        CommitDecided decided => new() { CommitDecided = Write(decided) },
        CommitEnded ended => new() { CommitEnded = Write(new TransactionResult(ended.Id, ended.Nonce, ended.Serial, Decision.Commit)) },
        RoundsReserved reserved => new() { RoundsReserved = reserved.Round },
        CoordinatorCheckpoint kept => new() { CoordinatorsKept = Write(kept) },
        VoteBatch batch => new() { VoteBatch = ToProto(batch, number: 0) },
        Prepared { After: not null } stacked => new() { Stacked = Write(stacked) },
        Prepared prepared => new() { Prepared = Write(prepared) },
        Refused refused => new() { Refused = Write(refused) },
        BranchDecided decided => new Proto.TransactionEvent
        {
            BranchDecided = new() { Id = decided.Id.Value, Decision = (int)decided.Decision, AtTicks = decided.At.Ticks },
        },
        BranchFinished finished => new() { BranchFinished = finished.Id.Value },
        BranchForgotten forgotten => new() { BranchForgotten = forgotten.Id.Value },
        TransactionBegun begun => new() { Begun = Encode(begun.Transaction) },
        AbortDecided abort => new() { AbortDecided = Write(abort) },
        PreCommitted preCommitted => new() { PreCommitted = preCommitted.Id.Value },
        LeftReadOnly left => new() { LeftReadOnly = Write(left) },
        VotesEnded ended => new() { VotesEnded = Write(ended) },
        VotesAccepted vote => new() { VotesAccepted = TransactionMapping.ToProto(vote.Transaction, vote.Ballot, vote.Proposals) },
        VotesPromised each => new() { VotesPromised = TransactionMapping.ToProto(each.Transaction, each.Ballot, each.Instances) },
        VotesCheckpoint kept => new() { VotesCheckpoint = Write(kept) },
        Changed changed => new() { Changed = TransactionMapping.ToProto(changed.Operation) },
        ParticipantCheckpoint kept when kept.Branches.Any(branch => branch.After is not null) =>
            new Proto.TransactionEvent { CheckpointWithStacked = Write(kept) },
        ParticipantCheckpoint kept => new() { ParticipantCheckpoint = Write(kept) },
        ParticipantStarted fence => new() { ParticipantStarted = RequestMapping.ToProto(fence) },
        _ => null,
    };

    public static IEvent FromProto(Proto.TransactionEvent stored) => stored.BodyCase switch
    {
        Body.CommitDecided => FromProto(stored.CommitDecided),
        Body.CommitEnded =>
            new CommitEnded(new TransactionId(stored.CommitEnded.Id), (long)stored.CommitEnded.Nonce, FromProto(stored.CommitEnded.Serial)),
        Body.RoundsReserved => new RoundsReserved(stored.RoundsReserved),
        Body.CoordinatorsKept => FromProto(stored.CoordinatorsKept),
        Body.Begun => new TransactionBegun(Decode(stored.Begun)),
        Body.AbortDecided => AbortFrom(stored.AbortDecided),
        Body.PreCommitted => new PreCommitted(new TransactionId(stored.PreCommitted)),
        Body.LeftReadOnly => LeftFrom(stored.LeftReadOnly),
        Body.VotesEnded => FromProto(stored.VotesEnded),
        Body.VotesCheckpoint => new VotesCheckpoint(RegisterMapping.FromProto(stored.VotesCheckpoint.Instances),
            [.. stored.VotesCheckpoint.Transactions.Select(Decode)],
            [.. stored.VotesCheckpoint.Ended.Select(FromProto)], [.. stored.VotesCheckpoint.Forgotten.Select(FromProto)])
        {
            Stacked = [.. stored.VotesCheckpoint.Stacked.Select(FromProto)],
        },
        Body.VoteBatch => BatchFrom(stored.VoteBatch),
        Body.VotesAccepted => new VotesAccepted(Decode(stored.VotesAccepted.Transaction),
            CommandMapping.FromProto(CommandMapping.Whole(stored.VotesAccepted.Votes).Ballot),
                RegisterMapping.Proposals(stored.VotesAccepted.Votes)),
        Body.VotesPromised => new VotesPromised(Decode(stored.VotesPromised.Transaction),
            CommandMapping.FromProto(CommandMapping.Whole(stored.VotesPromised.Instances).Ballot),
                RegisterMapping.FromProto(stored.VotesPromised.Instances.Instances_)),
        Body.Prepared => FromProto(stored.Prepared),
        Body.Stacked => FromProto(stored.Stacked),
        Body.CheckpointWithStacked => FromProto(stored.CheckpointWithStacked),
        Body.Refused => new Refused(new TransactionId(stored.Refused.Id), (long)stored.Refused.Nonce, FromProto(stored.Refused.Serial),
            stored.Refused.Reason, RequestMapping.FromProto(stored.Refused.Receipt))
        {
            At = TimeSpan.FromTicks(stored.Refused.AtTicks),
        },
        Body.BranchDecided => new BranchDecided(new TransactionId(stored.BranchDecided.Id), (Decision)stored.BranchDecided.Decision,
            TimeSpan.FromTicks(stored.BranchDecided.AtTicks)),
        Body.BranchFinished => new BranchFinished(new TransactionId(stored.BranchFinished)),
        Body.BranchForgotten => new BranchForgotten(new TransactionId(stored.BranchForgotten)),
        Body.Changed => new Changed(TransactionMapping.FromProto(stored.Changed)),
        Body.ParticipantCheckpoint => FromProto(stored.ParticipantCheckpoint),
        Body.ParticipantStarted => RequestMapping.FromProto(stored.ParticipantStarted),
        _ => throw CommandMapping.Unknown("journal event of a transaction"),
    };

    public static Proto.VoteBatch ToProto(VoteBatch batch, long number) => new()
    {
        Number = number,
        Begun = { batch.Begun.Select(Encode) },
        Prepared = { batch.Prepared.Select(Write) },
        Ended = { batch.Ended.Select(Write) },
    };

    public static VoteBatch BatchFrom(Proto.VoteBatch proto) => new([.. proto.Begun.Select(Decode)],
        [.. proto.Prepared.Select(FromProto)], [.. proto.Ended.Select(FromProto)]);

    private static Proto.YesVotes Write(YesVotes votes) => new()
    {
        Transaction = Encode(votes.Transaction),
        After = { votes.After.Select(each => new Proto.Predecessor { Participant = each.Participant, Name = each.Name }) },
    };

    private static YesVotes FromProto(Proto.YesVotes proto) =>
        new(Decode(proto.Transaction), [.. proto.After.Select(each => new Predecessor(each.Participant, each.Name))]);

    private static Prepared FromProto(Proto.PreparedBranch proto) => new(Decode(proto.Transaction),
        TransactionMapping.FromProto(proto.Operation), proto.IsReadOnly, RequestMapping.FromProto(proto.Request),
        RequestMapping.FromProto(proto.Result))
    {
        Forgotten = proto.Forgotten.Select(id => new TransactionId(id)).ToArray(),
        Owner = OwnerFrom(proto.Owner),
        After = IdFrom(proto.After),
    };

    private static TransactionId? IdFrom(string stored) => stored.Length > 0 ? new TransactionId(stored) : null;

    private static Proto.PreparedBranch Write(Prepared prepared) => new()
    {
        Transaction = Encode(prepared.Transaction),
        Operation = TransactionMapping.ToProto(prepared.Operation),
        IsReadOnly = prepared.IsReadOnly,
        Request = RequestMapping.ToProto(prepared.Request),
        Result = RequestMapping.ToProto(prepared.Result),
        Forgotten = { prepared.Forgotten.Select(id => id.Value) },
        Owner = prepared.Owner ?? "",
        After = prepared.After?.Value ?? "",
    };

    private static Proto.EndedTransaction Write(Refused refused)
    {
        var proto = Write(new TransactionResult(refused.Id, refused.Nonce, refused.Serial, Decision.Abort, refused.Reason));
        (proto.Receipt, proto.AtTicks) = (RequestMapping.ToProto(refused.Receipt), refused.At.Ticks);
        return proto;
    }

    private static Proto.DecidedCommit Write(CommitDecided decided)
    {
        var proto = new Proto.DecidedCommit { Transaction = Encode(decided.Transaction) };
        proto.Unacknowledged.AddRange(decided.Unacknowledged);
        return proto;
    }

    private static CommitDecided FromProto(Proto.DecidedCommit proto) =>
        new(Decode(proto.Transaction), [.. proto.Unacknowledged]);

    private static Proto.EndedTransaction Write(AbortDecided abort)
    {
        var proto = Write(new TransactionResult(abort.Id, abort.Nonce, abort.Serial, Decision.Abort, abort.Reason));
        proto.Undelivered = abort.Undelivered is { } transaction ? Encode(transaction) : Google.Protobuf.ByteString.Empty;
        return proto;
    }

    private static AbortDecided AbortFrom(Proto.EndedTransaction proto) =>
        new(new TransactionId(proto.Id), (long)proto.Nonce, FromProto(proto.Serial), proto.Reason)
        {
            Undelivered = proto.Undelivered.IsEmpty ? null : Decode(proto.Undelivered),
        };

    private static CoordinatorCheckpoint FromProto(Proto.KeptCoordinators proto) =>
        new(proto.Round, [.. proto.Begun.Select(Decode)], [.. proto.Active.Select(FromProto)],
            [.. proto.Ended.Where(ended => ended.Undelivered.IsEmpty).Select(FromProto)], [.. proto.Forgotten.Select(FromProto)])
        {
            Aborting = [.. proto.Ended.Where(ended => !ended.Undelivered.IsEmpty).Select(AbortFrom)],
        };

    private static Proto.KeptCoordinators Write(CoordinatorCheckpoint kept)
    {
        var proto = new Proto.KeptCoordinators { Round = kept.Round };
        proto.Begun.AddRange(kept.Begun.Select(Encode));
        proto.Active.AddRange(kept.Active.Select(Write));
        proto.Ended.AddRange(kept.Aborting.Select(Write));
        proto.Ended.AddRange(kept.Ended.Select(Write));
        proto.Forgotten.AddRange(kept.Forgotten.Select(Write));
        return proto;
    }

    private static Proto.KeptParticipant Write(ParticipantCheckpoint kept)
    {
        var proto = new Proto.KeptParticipant
        {
            State = kept.State is { } state ? TransactionMapping.ToProto(state) : null,
            IsVerified = kept.IsVerified,
            Owner = kept.Owner ?? "",
            Receipts = { kept.Receipts.Select(RequestMapping.ToProto) },
            OldIds = { kept.OldIds.Select(RequestMapping.ToProto) },
            OldGeneratedIds = { kept.OldGeneratedIds.Select(RequestMapping.ToProto) },
            Barriers = { kept.Barriers.Select(RequestMapping.ToProto) },
            Marks = { kept.Marks.Select(mark => new Proto.PruningMark { SequenceNr = mark.SequenceNr, AtTicks = mark.At.Ticks }) },
            DeletedUpTo = kept.DeletedUpTo,
        };
        if (kept.IdsForgottenUpTo is { } forgotten)
            proto.IdsForgottenUpToTicks = forgotten.Ticks;
        proto.Branches.AddRange(kept.Branches.Select(Write));
        proto.Ended.AddRange(kept.Ended.Select(Write));
        proto.Left.AddRange(kept.Left.Select(Write));
        proto.Forgotten.AddRange(kept.Forgotten.Select(Write));
        return proto;
    }

    private static ParticipantCheckpoint FromProto(Proto.KeptParticipant proto) =>
        new([.. proto.Branches.Select(FromProto)], [.. proto.Ended.Select(FromProto)],
        [.. proto.Left.Select(LeftFrom)], [.. proto.Forgotten.Select(FromProto)], proto.State is { } state
            ? TransactionMapping.FromProto(state) : null, proto.IsVerified)
        {
            Receipts = proto.Receipts.Select(receipt => RequestMapping.FromProto(receipt)).ToArray(),
            OldIds = proto.OldIds.Select(RequestMapping.FromProto).ToArray(),
            OldGeneratedIds = proto.OldGeneratedIds.Select(RequestMapping.FromProto).ToArray(),
            Barriers = proto.Barriers.Select(RequestMapping.FromProto).ToArray(),
            Marks = proto.Marks.Select(mark => new PruningMark(mark.SequenceNr, TimeSpan.FromTicks(mark.AtTicks))).ToArray(),
            DeletedUpTo = proto.DeletedUpTo,
            IdsForgottenUpTo = proto.HasIdsForgottenUpToTicks ? TimeSpan.FromTicks(proto.IdsForgottenUpToTicks) : null,
            Owner = OwnerFrom(proto.Owner),
        };

    private static Proto.BranchSnapshot Write(BranchSnapshot branch)
    {
        var proto = new Proto.BranchSnapshot
        {
            Transaction = Encode(branch.Transaction),
            Operation = TransactionMapping.ToProto(branch.Operation),
            State = (int)branch.State,
            IsReadOnly = branch.IsReadOnly,
            Request = RequestMapping.ToProto(branch.Request),
            Result = RequestMapping.ToProto(branch.Result),
            Owner = branch.Owner ?? "",
            After = branch.After?.Value ?? "",
        };
        if (branch.Decision is { } decision)
            proto.Decision = (int)decision;
        return proto;
    }

    private static BranchSnapshot FromProto(Proto.BranchSnapshot proto) => new(Decode(proto.Transaction),
        TransactionMapping.FromProto(proto.Operation), (BranchState)proto.State, proto.HasDecision ? (Decision)proto.Decision : null,
        proto.IsReadOnly, RequestMapping.FromProto(proto.Request), RequestMapping.FromProto(proto.Result))
    {
        Owner = OwnerFrom(proto.Owner),
        After = IdFrom(proto.After),
    };

    private static string? OwnerFrom(string stored) => stored.Length > 0 ? stored : null;

    private static Proto.KeptVotes Write(VotesCheckpoint kept)
    {
        var proto = new Proto.KeptVotes { Instances = RegisterMapping.ToProto(kept.Instances) };
        proto.Stacked.AddRange(kept.Stacked.Select(Write));
        proto.Transactions.AddRange(kept.Transactions.Select(Encode));
        proto.Ended.AddRange(kept.Ended.Select(Write));
        proto.Forgotten.AddRange(kept.Forgotten.Select(Write));
        return proto;
    }

    private static VotesEnded FromProto(Proto.ConcludedVotes proto) =>
        new(proto.Name, FromProto(proto.Serial), proto.IsUnknown ? null : (Decision)proto.Decision, proto.HasReason ? proto.Reason : null);

    private static Proto.ConcludedVotes Write(VotesEnded ended)
    {
        var proto = new Proto.ConcludedVotes
        {
            Name = ended.Name,
            Serial = Write(ended.Serial),
            Decision = (int)ended.Decision.GetValueOrDefault(),
            IsUnknown = ended.Decision is null,
        };
        if (ended.Reason is { } reason)
            proto.Reason = reason;
        return proto;
    }

    private static Proto.SerialNumber Write(SerialNumber serial) => new() { Coordinator = serial.Coordinator.Value, Value = serial.Value };

    /// <summary>Events of versions without serial numbers contain none.</summary>
    private static SerialNumber FromProto(Proto.SerialNumber? proto) => new(new NodeId(proto?.Coordinator ?? ""), proto?.Value ?? 0);

    private static Proto.EndedTransaction Write(LeftReadOnly left) =>
        Write(new TransactionResult(left.Id, left.Nonce, left.Serial, Decision.Commit));

    private static LeftReadOnly LeftFrom(Proto.EndedTransaction proto) =>
        new(new TransactionId(proto.Id), (long)proto.Nonce, FromProto(proto.Serial));

    private static Proto.EndedTransaction Write(TransactionResult ended)
    {
        var proto = new Proto.EndedTransaction
        {
            Id = ended.Id.Value,
            Nonce = (ulong)ended.Nonce,
            Serial = Write(ended.Serial),
            Decision = (int)ended.Decision,
            AtTicks = ended.At.Ticks,
        };
        if (ended.Reason is { } reason)
            proto.Reason = reason;
        return proto;
    }

    private static TransactionResult FromProto(Proto.EndedTransaction proto) =>
        new(new TransactionId(proto.Id), (long)proto.Nonce, FromProto(proto.Serial), (Decision)proto.Decision,
        proto.HasReason ? proto.Reason : null)
        {
            At = TimeSpan.FromTicks(proto.AtTicks),
        };
}
