using System.Text;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Locks;

/// <summary>A request of a session about locks.</summary>
/// <remarks>
/// A node cannot apply a request that it does not know, so a new kind needs a new format. <c>git grep ForceRelease</c> shows an example of
/// each step:
/// <list type="number">
/// <item>Add the record, with <c>Size</c>, <c>IsBounded</c>, and an <c>AddTo</c> that begins with an unused number. Set
/// <c>IsForOperators</c> if it needs the operator secret.</item>
/// <item>Handle it in <c>LockTable.Apply</c>, and save new state in <c>LockTableCodec</c>.</item>
/// <item>Add it to consensus.proto and <c>CommandMapping</c>, and record its bytes with <c>FormatsSpec</c>. A new answer also needs
/// <c>AnswerCodec</c> and <c>AnswerMapping</c>.</item>
/// <item>Send it in <c>LockClient</c>, and handle its answer in <c>Operations</c>.</item>
/// <item>Pass the call from the API through SessionClient.cs, Calls.cs, LockClientShell.cs and PendingCalls.cs.</item>
/// <item>In the simulator, send it in <c>Workload</c>, and model it in <c>ReferenceLocks</c>. Extend LockChecks.cs and EventChecks.cs if it
/// changes holders or causes events.</item>
/// </list>
/// </remarks>
internal abstract record LockRequest : Request
{
    /// <summary>The lock; of several locks, the first.</summary>
    public abstract string Name { get; init; }

    public override int Size => WireSize.Of(1, Name);

    public override bool IsBounded => ResourceName.IsBounded(Name);

    /// <inheritdoc cref="object.ToString"/>
    protected override bool PrintMembers(StringBuilder builder)
    {
        builder.Append("Name = ").Append(Name);
        return true;
    }
}

/// <summary>Acquires a lock, or several. Several locks are granted together, at one log index, or not at all.</summary>
/// <param name="Name">The lock.</param>
/// <param name="Waits">Whether to wait in the queue if the lock is not free.</param>
internal sealed record Acquire(string Name, bool Waits) : LockRequest
{
    /// <summary>How many locks one request may acquire.</summary>
    public const int MaxDemands = 64;

    /// <summary>The longest lock delay.</summary>
    public static readonly TimeSpan MaxDelay = TimeSpan.FromDays(1);

    /// <summary>The mode in which the lock is wanted.</summary>
    public LockMode Mode { get; init; }

    /// <summary>See <see cref="LockDemand.Count"/>.</summary>
    public int Count { get; init; }

    /// <summary>See <see cref="LockDemand.Permits"/>.</summary>
    public int Permits { get; init; }

    /// <summary>Further locks.</summary>
    public IReadOnlyList<LockDemand> Others { get; init; } = [];

    /// <summary>
    /// The owner. Requests of one session with the same number above 0 do not exclude each other. With 0, the default, the request is an
    /// owner of its own.
    /// </summary>
    public long OwnerId { get; init; }

    /// <summary>
    /// The lock delay: how long the locks are not granted to others if they are lost and not released. For a resource that cannot check a
    /// fencing token.
    /// </summary>
    public TimeSpan Delay { get; init; }

    /// <summary>
    /// A text that is shown with the holder to every client that asks. In a leader election, a candidate tells its followers here what they
    /// need to know.
    /// </summary>
    public string? Value { get; init; }

    /// <summary>Who asks, for people. Requests that differ only in this are equal.</summary>
    public Caller? Caller { get; init; }

    /// <summary>Whether this is the usual case: one exclusive lock without options.</summary>
    public bool IsPlain => Mode == LockMode.Exclusive && (Count, Permits) == (0, 0) && Others.Count == 0 && OwnerId == 0
        && Delay == TimeSpan.Zero && Value is null;

    /// <summary>All requested locks.</summary>
    public IEnumerable<LockDemand> Demands => Others.Prepend(DemandAt(0));

    /// <summary>The number of requested locks.</summary>
    public int DemandCount => Others.Count + 1;

    /// <summary>One of <see cref="Demands"/>.</summary>
    public LockDemand DemandAt(int index) =>
        index == 0 ? new LockDemand(Name, Mode) { Count = Count, Permits = Permits } : Others[index - 1];

    public override int Size => base.Size + (Caller?.Size ?? 0)
        + (IsPlain ? 0 : WireSize.Of(2, Value) + WireSize.Of(3) + Others.Sum(o => WireSize.Of(3, o.Name)));

    public override bool IsBounded => DemandAt(0).IsBounded && IsShort(Value) && Caller?.IsBounded != false
        && (Others.Count == 0 || (Others.Count < MaxDemands && Others.All(d => d.IsBounded)))
        && Command.IsInRange(OwnerId) && Delay >= TimeSpan.Zero && Delay <= MaxDelay;

    /// <summary>An owner that waits may cause a search for deadlocks.</summary>
    public override bool MayBeSlow() => Waits && OwnerId > 0;

    /// <summary>Whether the request is valid.</summary>
    public bool IsSound => IsBounded && DemandAt(0).IsSound
        && (Others.Count == 0 || (Others.All(d => d.IsSound) && Demands.DistinctBy(d => d.Name).Count() == DemandCount));

    public override void AddTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add(Waits ? 2 : 1);
        fingerprint.Add(Name);
        if (IsPlain)
            return;
        fingerprint.Add(OwnerId);
        fingerprint.Add(Delay.Ticks);
        fingerprint.Add(Value ?? "");
        foreach (var demand in Demands)
        {
            fingerprint.Add(demand.Name);
            fingerprint.Add((int)demand.Mode);
            fingerprint.Add(demand.Count);
            fingerprint.Add(demand.Permits);
        }
    }

    protected override bool PrintMembers(StringBuilder builder)
    {
        builder.Append(string.Join(" and ", Demands)).Append(Waits ? ", waits" : ", or nothing");
        if (OwnerId > 0)
            builder.Append(", OwnerId = ").Append(OwnerId);
        if (Delay > TimeSpan.Zero)
            builder.Append(", Delay = ").Append(Delay);
        if (Value is not null)
            builder.Append(", Value = ").Append(Value);
        return true;
    }

    public bool Equals(Acquire? other) =>
        other is not null && Waits == other.Waits && OwnerId == other.OwnerId && Delay == other.Delay && Value == other.Value
            && Demands.SequenceEqual(other.Demands);

    public override int GetHashCode() => (Name, Waits, Mode, OwnerId, Others.Count).GetHashCode();
}

/// <summary>Releases all locks of an acquire. Does nothing if the token is not the holder's (L7).</summary>
/// <param name="Name">The lock; of several locks, the first.</param>
/// <param name="Sequence">The number of the acquire.</param>
/// <param name="Token">The token that the acquire got for this lock.</param>
internal sealed record Release(string Name, long Sequence, FencingToken Token) : LockRequest
{
    /// <summary>A note for the next holder, if there is a waiter.</summary>
    public string? Note { get; init; }

    /// <summary>
    /// Whether the owner has already lost the lock, because it held the lock for the longest time allowed. Then it counts as lost and not
    /// released, and the lock delay applies.
    /// </summary>
    public bool IsLost { get; init; }

    public override int Size => base.Size + WireSize.Of(2, Note);

    public override bool IsBounded => base.IsBounded && IsShort(Note) && Command.IsInRange(Sequence) && Command.IsInRange(Token.Value);

    public override void AddTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add(IsLost ? 7 : 3);
        fingerprint.Add(Name);
        fingerprint.Add(Sequence);
        fingerprint.Add(Token.Value);
        fingerprint.Add(Note ?? "");
    }
}

/// <summary>Withdraws a waiting acquire.</summary>
/// <param name="Name">The lock.</param>
/// <param name="Sequence">The number of the acquire.</param>
internal sealed record CancelAcquire(string Name, long Sequence) : LockRequest
{
    public override bool IsBounded => base.IsBounded && Command.IsInRange(Sequence);

    public override void AddTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add(4);
        fingerprint.Add(Name);
        fingerprint.Add(Sequence);
    }
}

/// <summary>What a <see cref="ForceRelease"/> ends.</summary>
internal enum ForceTarget
{
    /// <summary>The grant, or its lock delay if the grant is already lost. Entries before format 7 have only this.</summary>
    GrantOrDelay,

    /// <summary>Only the grant. So a second request for it cannot end the lock delay that the first has begun.</summary>
    Grant,

    /// <summary>Only the lock delay that follows the loss of the grant.</summary>
    Delay,
}

/// <summary>An operator force-releases a lock, or ends its lock delay.</summary>
/// <param name="Name">The lock.</param>
/// <param name="Token">The holder's token, so that a late command cannot take the lock from another holder.</param>
/// <param name="By">The operator, for the history and for the holder.</param>
internal sealed record ForceRelease(string Name, FencingToken Token, string By) : LockRequest
{
    public ForceTarget Target { get; init; }

    public override int Size => base.Size + WireSize.Of(Target == ForceTarget.GrantOrDelay ? 1 : 2, By);

    public override bool IsBounded => base.IsBounded && IsShort(By) && Command.IsInRange(Token.Value) && Enum.IsDefined(Target);

    public override bool IsForOperators => true;

    public override Request InFormat(int format) =>
        format < Members.Versions.Seventh ? this with { Target = ForceTarget.GrantOrDelay } : this;

    public override void AddTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add(5);
        fingerprint.Add(Name);
        fingerprint.Add(Token.Value);
        fingerprint.Add(By);
        if (Target != ForceTarget.GrantOrDelay)
            fingerprint.Add((int)Target);
    }
}
