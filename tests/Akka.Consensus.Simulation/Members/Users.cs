using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Simulation.Kit;
using SinglePaxos = Akka.Consensus.Core.SinglePaxos;

namespace Akka.Consensus.Simulation.Members;

/// <summary>The outcomes reported to the applications of a run.</summary>
internal sealed class Observations
{
    public Dictionary<string, Value> Registers { get; } = [];

    public Dictionary<TransactionId, Decision> Decisions { get; } = [];

    public LockUser? Holder { get; set; }

    public FencingToken Token { get; set; }

    /// <summary>Whether the first <see cref="Token"/> is from a group whose disks were all lost.</summary>
    public bool IsOfLostGroup { get; init; }

    public int Commits { get; set; }

    public void Decide(World world, TransactionId id, Decision decision)
    {
        if (!Decisions.TryAdd(id, decision) && Decisions[id] != decision)
            world.Violate("AC1", $"{id} is committed and aborted");
    }
}

/// <summary>Acquires one lock repeatedly, and reads. Checks that there is one holder, that tokens increase, and M5.</summary>
internal sealed class LockUser(MembersCluster cluster, Node node, Observations seen, TimeSpan? timeToLive = null)
    : Application(cluster, node)
{
    private const int UsualReleasePercent = 60;

    private static readonly ClientSettings Settings = new() { SessionTimeToLive = TimeSpan.FromSeconds(3), ClockDrift = 0.07 };

    private readonly LockClient _core = new(new ClientId(node.Name), new ClientSecret((ulong)node.Number, (ulong)node.Incarnation),
        Settings with { SessionTimeToLive = timeToLive ?? Settings.SessionTimeToLive },
        new Backoff(Settings, cluster.World.Random.Next()), node.Incarnation * 1_000_000L);

    private readonly Dictionary<long, long> _appliedWhenAsked = [];
    private readonly int _incarnation = node.Incarnation;
    private long? _operation;
    private bool _holds;

    /// <summary>The chance that a holder releases the lock at a tick, until the faults end. A low one makes the lock a lease.</summary>
    public int ReleasePercent { get; init; } = UsualReleasePercent;

    public bool Releases { get; init; } = true;

    private bool Holds => _holds && Node.Incarnation == _incarnation && Node.Now < _core.Deadline;

    protected override void Act(TimeSpan now, Effects effects)
    {
        if (_operation is not { } operation)
        {
            _operation = ++Number;
            _core.Acquire(now, Number, new Acquire("a", Waits: true), new AcquireTerms { Timeout = TimeSpan.FromSeconds(2) }, effects);
        }
        else if (_holds && Releases && Random.Percent(World.Faults.IsOver ? UsualReleasePercent : ReleasePercent))
        {
            (_holds, _operation) = (false, null);
            _core.Release(now, operation, note: null, effects);
        }

        if (Random.Percent(40))
        {
            _appliedWhenAsked[++Number] = Cluster.Log.Applied;
            _core.Ask(now, new LockQuery(Id, Number, "a", "", IsLinearizable: true), TimeSpan.FromSeconds(0.4), effects, Cluster.AnyNode());
        }

        _core.Tick(now, effects);
    }

    protected override void Take(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
    {
        _core.Receive(now, from, message, effects);
        _core.Flush(now, effects);
    }

    protected override void Told(TimeSpan now, IOutcome outcome, Effects effects)
    {
        switch (outcome)
        {
            case Acquired { Token: var token }:
                if (seen.Holder is { Holds: true } other)
                    World.Violate("L1", $"{Id} gets the lock that {other.Id} holds");
                if (token <= seen.Token)
                    World.Violate(Cluster.Membership.Epoch > 0 || seen.IsOfLostGroup ? "R7" : "L2",
                        $"{Id} gets token {token} after {seen.Token}");
                (_holds, seen.Holder, seen.Token) = (true, this, token);
                break;
            case NotAcquired failed when failed.Operation == _operation:
            case Lost lost when lost.Operation == _operation:
                (_holds, _operation) = (false, null);
                break;
            case Answered { Answer: ReplicaAnswer answer } read when answer.Applied.Value < _appliedWhenAsked[read.Query]:
                World.Violate("M5", $"{Id} reads the state at {answer.Applied}; {_appliedWhenAsked[read.Query]} was applied before");
                break;
        }
    }
}

/// <summary>Decides and reads registers, new ones and old ones. Checks R6.</summary>
internal sealed class RegisterUser(MembersCluster cluster, Node node, Observations seen) : Requester(cluster, node)
{
    private (string Name, bool WasDecided) _asked;

    protected override RequestTarget? Next()
    {
        var newest = World.Schedule.Now / (300 * Schedule.Millisecond);
        var name = $"r{(Random.Percent(50) ? newest : Random.Between(0, newest))}";
        _asked = (name, seen.Registers.ContainsKey(name));
        return new RequestTarget(new RoleAddress(Role.RegisterLearner, ""), Random.Percent(40)
            ? new SinglePaxos.Read(Id, ++Number, name)
            : new SinglePaxos.Decide(Id, ++Number, name, Value.Of($"{Id}/{Number}")));
    }

    protected override void Answered(IReply reply)
    {
        var name = _asked.Name;
        if (reply is SinglePaxos.Decided(_, var value) ? !seen.Registers.TryAdd(name, value) && !seen.Registers[name].Equals(value)
            : _asked.WasDecided)
            World.Violate("R6", $"{name} has the value {seen.Registers[name]}, and {Id} is told {reply}");
    }
}

/// <summary>Runs transactions by Paxos Commit and by two-phase commit, over participants that vote yes.</summary>
internal sealed class TransactionUser(MembersCluster cluster, Node node, Observations seen, IReadOnlyList<string> participants)
    : Requester(cluster, node)
{
    private SerialTaken? _serial;
    private TransactionId _id;

    protected override RequestTarget? Next()
    {
        if (_serial is not { } taken)
            return Random.Percent(40) ? new RequestTarget(new RoleAddress(Role.Coordinator, ""), new TakeSerial(Id, ++Number)) : null;
        (_serial, _id) = (null, new TransactionId($"{Id}-{++Number}"));
        var isPaxos = Random.Percent(70);
        var transaction = new Transaction(_id, Number, isPaxos ? CommitProtocol.PaxosCommit : CommitProtocol.TwoPhase, taken.Coordinator,
            [.. participants], isPaxos ? [.. taken.Voters] : [], taken.Serial);
        return new RequestTarget(new RoleAddress(Role.Coordinator, taken.Coordinator.Value),
            new Run(Id, Number, transaction, [.. participants.Select(_ => Operation.None)], TimeSpan.FromSeconds(1)));
    }

    protected override void Answered(IReply reply)
    {
        _serial = reply as SerialTaken;
        if (reply is not Outcome { Decision: { } decision })
            return;
        seen.Decide(World, _id, decision);
        seen.Commits += decision == Decision.Commit ? 1 : 0;
    }
}
