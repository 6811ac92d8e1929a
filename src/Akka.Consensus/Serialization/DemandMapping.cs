using System.Runtime.Serialization;
using Akka.Consensus.Core.Locks;

namespace Akka.Consensus.Serialization;

/// <summary>Maps the details of an acquire, beyond the name of one lock, and the locks that a transaction needs.</summary>
internal static class DemandMapping
{
    public static Proto.AcquireDetails ToProto(Acquire acquire)
    {
        var details = new Proto.AcquireDetails { OwnerId = acquire.OwnerId, DelayTicks = acquire.Delay.Ticks };
        if (acquire.Value is { } value)
            details.Value = value;
        details.First = new Proto.LockDemand { Mode = (int)acquire.Mode, Count = acquire.Count, Permits = acquire.Permits };
        details.Others.AddRange(acquire.Others.Select(ToProto));
        return details;
    }

    public static Acquire FromProto(Acquire plain, Proto.AcquireDetails? details) => details is null ? plain : plain with
    {
        Mode = (LockMode)CommandMapping.Whole(details.First).Mode,
        Count = details.First.Count,
        Permits = details.First.Permits,
        Others = [.. details.Others.Select(FromProto)],
        OwnerId = details.OwnerId,
        Delay = TimeSpan.FromTicks(details.DelayTicks),
        Value = details.HasValue ? details.Value : null,
    };

    public static Proto.HoldLocks ToProto(HoldLocks operation)
    {
        var proto = new Proto.HoldLocks();
        proto.Locks.AddRange(operation.Locks.Select(ToProto));
        return proto;
    }

    /// <exception cref="SerializationException">
    /// The locks are invalid: another version wrote the message, or somebody forged it.
    /// </exception>
    public static HoldLocks FromProto(Proto.HoldLocks proto)
    {
        try
        {
            return new HoldLocks([.. proto.Locks.Select(FromProto)]);
        }
        catch (ArgumentException refused)
        {
            throw new SerializationException($"These locks cannot be held: {refused.Message}", refused);
        }
    }

    private static Proto.LockDemand ToProto(LockDemand demand) =>
        new() { Name = demand.Name, Mode = (int)demand.Mode, Count = demand.Count, Permits = demand.Permits };

    private static LockDemand FromProto(Proto.LockDemand proto) =>
        new(proto.Name, (LockMode)proto.Mode) { Count = proto.Count, Permits = proto.Permits };
}
