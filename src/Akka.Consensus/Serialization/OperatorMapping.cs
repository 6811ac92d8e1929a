using Akka.Consensus.Core;
using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Replica;
using Akka.Consensus.Core.SinglePaxos;
using Akka.Consensus.Core.StateMachines;
using AnswerBody = Akka.Consensus.Serialization.Proto.OperatorAnswer.BodyOneofCase;
using RequestBody = Akka.Consensus.Serialization.Proto.OperatorRequest.BodyOneofCase;

namespace Akka.Consensus.Serialization;

/// <summary>Maps the requests of operators, and their answers, to protobuf and back.</summary>
internal static class OperatorMapping
{
    public static bool TryWrite(IMessage message, Proto.Packet to)
    {
        if (message is OperatorRequest request)
            to.OperatorRequest = ToProto(request);
        else if (message is IReply reply && ToProto(reply) is { } answer)
            (answer.Number, to.OperatorAnswer) = (reply.Number, answer);
        else
            return false;
        return true;
    }

    public static OperatorRequest Read(Proto.OperatorRequest from)
    {
        var (client, number, node) = (new ClientId(from.Client), from.Number, new NodeId(from.Node));
        OperatorRequest request = from.BodyCase switch
        {
            RequestBody.Change => new ChangeMembers(client, number, new MembershipChange(MembershipMapping.FromProto(from.Change.Voters),
                MembershipMapping.FromProto(from.Change.Learners), MembershipMapping.FromProto(from.Change.Removed))
            {
                IsForced = from.Change.IsForced,
            }),
            RequestBody.TransferLeadership => new TransferLeadership(client, number, node),
            RequestBody.Drain => new Drain(client, number, node),
            RequestBody.FetchBackup => new FetchBackup(client, number, node, new LogIndex(from.AtLeast),
                new FetchSnapshot(new LogIndex(from.FetchBackup.Index), from.FetchBackup.Offset)),
            RequestBody.ListVotes => new ListVotes(client, number, node, MembershipMapping.FromProto(from.ListVotes)),
            RequestBody.ResolveTransaction when from.ResolveTransaction is var resolve =>
                new ResolveTransaction(client, number, node, new TransactionId(resolve.Id), (Resolution)resolve.Action)
                {
                    IsForced = resolve.IsForced,
                    LostNodes = [.. resolve.LostNodes.Select(id => new NodeId(id))],
                },
            RequestBody.ManageMachine when from.ManageMachine is var asked =>
                new ManageMachine(client, number, asked.Request, asked.Name, (MachineAction)asked.Action)
                {
                    Index = new LogIndex(asked.Index),
                    Source = from.Node.Length > 0 ? node : null,
                },
            _ => throw CommandMapping.Unknown("request of an operator"),
        };
        return request with { IsForwarded = from.IsForwarded, Operator = CommandMapping.FromProto(from.Operator) };
    }

    public static IReply Read(Proto.OperatorAnswer from) => from.BodyCase switch
    {
        AnswerBody.Forbidden => new Forbidden(from.Number),
        AnswerBody.Refused => new RequestRefused(from.Number, from.Refused),
        AnswerBody.Members => new MembersAnswer(from.Number, MembershipMapping.FromProto(from.Members.Membership),
            new NodeId(from.Members.Leader), new LogIndex(from.Members.Committed),
            [.. from.Members.Progress.Select(FromProto)])
        {
            Maps = new FounderMaps([.. from.Members.FounderMaps], MembershipMapping.FromProto(from.Members.Founders)),
        },
        AnswerBody.MayStop => new DrainAnswer(from.Number, from.MayStop),
        AnswerBody.BackupChunk => new BackupChunk(from.Number, LogMapping.Read(from.BackupChunk)),
        AnswerBody.Votes => new VotesListed(from.Number, RegisterMapping.FromProto(from.Votes)),
        AnswerBody.TransactionReport when from.TransactionReport is var report => new TransactionReport(from.Number,
            new SerialNumber(new NodeId(CommandMapping.Whole(report.Serial).Coordinator), report.Serial.Value),
            report.HasDecision ? (Decision)report.Decision : null,
            [.. report.Participants.Select(p => new ParticipantReport(p.Name, (Knowledge)p.Knowledge))])
        {
            UnknownNodes = [.. report.UnknownNodes.Select(id => new NodeId(id))],
        },
        AnswerBody.IsMachineManaged => new MachineManaged(from.Number, from.IsMachineManaged),
        _ => throw CommandMapping.Unknown("reply to an operator"),
    };

    private static Proto.OperatorRequest ToProto(OperatorRequest request)
    {
        Proto.OperatorRequest proto = request switch
        {
            ChangeMembers asked => new() { Change = ToProto(asked.Change) },
            TransferLeadership transfer => new() { Node = transfer.To.Value, TransferLeadership = new() },
            Drain drain => new() { Node = drain.Node.Value, Drain = new() },
            FetchBackup(_, _, var node, var atLeast, var (index, offset)) =>
                new() { Node = node.Value, AtLeast = atLeast.Value, FetchBackup = new() { Index = index.Value, Offset = offset } },
            ListVotes list => new() { Node = list.Node.Value, ListVotes = MembershipMapping.ToProto(list.Page) },
            ResolveTransaction resolve => new()
            {
                Node = resolve.Node.Value,
                ResolveTransaction = new()
                {
                    Id = resolve.Id.Value,
                    Action = (int)resolve.Action,
                    IsForced = resolve.IsForced,
                    LostNodes = { resolve.LostNodes.Select(id => id.Value) },
                },
            },
            ManageMachine asked => new()
            {
                Node = asked.Source?.Value ?? "",
                ManageMachine = new() { Request = asked.Request, Name = asked.Name, Action = (int)asked.Action, Index = asked.Index.Value },
            },
            _ => throw CommandMapping.Unknown("request of an operator"),
        };
        (proto.Client, proto.Number, proto.IsForwarded) = (request.Client.Value, request.Number, request.IsForwarded);
        proto.Operator = CommandMapping.ToProto(request.Operator);
        return proto;
    }

    private static Proto.OperatorAnswer? ToProto(IReply reply) => reply switch
    {
        Forbidden => new() { Forbidden = new() },
        RequestRefused refused => new() { Refused = refused.Reason },
        MembersAnswer members => new() { Members = ToProto(members) },
        DrainAnswer drained => new() { MayStop = drained.MayStop },
        BackupChunk backup => new() { BackupChunk = LogMapping.Write(backup.Chunk) },
        VotesListed listed => new() { Votes = RegisterMapping.ToProto(listed.Votes) },
        MachineManaged managed => new() { IsMachineManaged = managed.IsDone },
        TransactionReport report => new() { TransactionReport = ToProto(report) },
        _ => null,
    };

    private static Proto.TransactionReport ToProto(TransactionReport report)
    {
        var proto = new Proto.TransactionReport
        {
            Serial = new() { Coordinator = report.Serial.Coordinator.Value, Value = report.Serial.Value },
            Participants = { report.Participants.Select(p => new Proto.ParticipantReport { Name = p.Name, Knowledge = (int)p.Knowledge }) },
            UnknownNodes = { report.UnknownNodes.Select(id => id.Value) },
        };
        if (report.Decision is { } decision)
            proto.Decision = (int)decision;
        return proto;
    }

    private static Proto.MembershipChange ToProto(MembershipChange change) => new()
    {
        Voters = { MembershipMapping.ToProto(change.Voters) },
        Learners = { MembershipMapping.ToProto(change.Learners) },
        Removed = { MembershipMapping.ToProto(change.Removed) },
        IsForced = change.IsForced,
    };

    private static Proto.MembersAnswer ToProto(MembersAnswer answer) => new()
    {
        Membership = MembershipMapping.ToProto(answer.Membership),
        Leader = answer.Leader.Value,
        Committed = answer.Committed.Value,
        Progress = { answer.Progress.Select(ToProto) },
        FounderMaps = { answer.Maps.Names },
        Founders = { MembershipMapping.ToProto(answer.Maps.Founders) },
    };

    private static Proto.MemberProgress ToProto(MemberProgress member)
    {
        var proto = new Proto.MemberProgress
        {
            Id = member.Id.Value,
            IsHeard = member.IsHeard,
            Reached = member.Reached.Value,
            Release = member.Release,
            IsDrained = member.IsDrained,
        };
        proto.Health = (int)member.Health;
        return proto;
    }

    private static MemberProgress FromProto(Proto.MemberProgress member) =>
        new(new NodeId(member.Id), member.IsHeard, new LogIndex(member.Reached))
        {
            Health = HealthMapping.FromProto(member.Health),
            Release = member.Release,
            IsDrained = member.IsDrained,
        };
}
