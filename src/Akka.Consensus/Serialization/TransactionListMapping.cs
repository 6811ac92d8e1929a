using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Backpressure;
using Akka.Consensus.Core.AtomicCommit.Requests;

namespace Akka.Consensus.Serialization;

/// <summary>Maps a process's list of active transactions to Protobuf and back.</summary>
internal static class TransactionListMapping
{
    public static Proto.TransactionList ToProto(TransactionList list)
    {
        var proto = new Proto.TransactionList
        {
            Process = list.Process,
            Items = { list.Items.Select(ToProto) },
            Calls = { list.Calls.Select(ToProto) },
            NonParticipants = { list.Faults.Where(f => f.Cause is null).Select(f => f.Name) },
            Faults =
            {
                list.Faults.Where(f => f.Cause is not null)
                    .Select(f => new Proto.ParticipantFault { Name = f.Name, Cause = f.Cause, IsOfJournal = f.IsOfJournal }),
            },
            Problems = { list.Problems },
            MemberUid = list.MemberUid,
            Format = list.Format,
            IsTruncated = list.IsTruncated,
            Asked = { list.Asked },
        };
        if (list.Node is { } node)
            proto.Node = node;
        return proto;
    }

    public static TransactionList FromProto(Proto.TransactionList proto) => new(proto.Process, [.. proto.Items.Select(FromProto)])
    {
        Faults =
        [
            .. proto.NonParticipants.Select(name => new ParticipantFault(name, Cause: null)),
            .. proto.Faults.Select(fault => new ParticipantFault(fault.Name, fault.Cause) { IsOfJournal = fault.IsOfJournal }),
        ],
        Calls = [.. proto.Calls.Select(FromProto)],
        Problems = [.. proto.Problems],
        MemberUid = proto.MemberUid,
        Format = proto.Format,
        Node = proto.HasNode ? proto.Node : null,
        IsTruncated = proto.IsTruncated,
        Asked = [.. proto.Asked],
    };

    private static Proto.TransactionStatus ToProto(TransactionStatus status)
    {
        var proto = new Proto.TransactionStatus
        {
            Id = status.Id.Value,
            Protocol = (int)status.Protocol,
            Place = status.Place,
            State = status.State,
            AgeTicks = status.Age.Ticks,
            Awaited = status.Awaited,
        };
        if (status.Participant is { } participant)
            proto.Participant = participant;
        if (status.Wait is { } wait)
        {
            proto.Wait = new Proto.QueueWait { Kind = (int)wait.Kind, Blocker = wait.Blocker.Value, Others = wait.Others };
            if (wait.Key is { } key)
                proto.Wait.Key = key;
        }

        return proto;
    }

    private static TransactionStatus FromProto(Proto.TransactionStatus proto) =>
        new(new TransactionId(proto.Id), (CommitProtocol)proto.Protocol, proto.Place, proto.State, TimeSpan.FromTicks(proto.AgeTicks),
            proto.Awaited)
        {
            Participant = proto.HasParticipant ? proto.Participant : null,
            Wait = proto.Wait is { } o ? new((QueueWaitKind)o.Kind, new(o.Blocker), o.HasKey ? o.Key : null, o.Others) : null,
        };
}
