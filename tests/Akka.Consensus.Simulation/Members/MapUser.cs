using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Machines;

namespace Akka.Consensus.Simulation.Members;

/// <summary>
/// Uses the map, and in the same session acquires a lock of its own again and again. Checks A1: in a calm run, it never waits long
/// for that lock, and never loses it.
/// </summary>
/// <param name="cluster">The cluster.</param>
/// <param name="node">Its process.</param>
/// <param name="machines">The state machines of the run.</param>
/// <param name="isFickle">Whether it abandons its session now and then, and its keys with it.</param>
internal sealed class MapUser(MembersCluster cluster, Node node, MembersMachines machines, bool isFickle) : Application(cluster, node)
{
    private static readonly ClientSettings Settings = new() { SessionTimeToLive = TimeSpan.FromSeconds(3), ClockDrift = 0.07 };
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    private readonly MapRequests _requests = new(cluster.World.Random, () => machines.History.Present);
    private readonly HashSet<long> _open = [];
    private LockClient? _core;
    private (long Operation, TimeSpan AskedAt, bool IsHeld)? _lock;

    private LockClient Core => _core ??= new LockClient(Id, new ClientSecret((ulong)Node.Number, (ulong)++Number), Settings,
        new Backoff(Settings, Random.Next()), Number * 1000);

    protected override void Act(TimeSpan now, Effects effects)
    {
        if (machines.Plan.IsCalm && World.Schedule.Now < MachinePlan.Settled)
            return;
        if (isFickle && Random.Percent(3))
        {
            (_core, _lock) = (null, null);
            _open.Clear();
        }

        var core = Core;
        UseLock(core, now, effects);
        for (var i = (World.Faults.IsOver ? 1 : machines.Plan.Callers) - _open.Count; i > 0; i--)
        {
            _open.Add(++Number);
            if (Random.Percent(30))
                core.Ask(now, _requests.NextQuery(Id, Number), Timeout, effects);
            else
                core.Apply(now, Number, machines.TakePoison() ?? _requests.NextCommand(), Timeout, effects);
        }

        core.Tick(now, effects);
    }

    protected override void Take(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
    {
        _core?.Receive(now, from, message, effects);
        _core?.Flush(now, effects);
    }

    protected override void Told(TimeSpan now, IOutcome outcome, Effects effects)
    {
        switch (outcome)
        {
            case Acquired acquired when acquired.Operation == _lock?.Operation:
                _lock = (acquired.Operation, now, IsHeld: true);
                break;
            case NotAcquired failed when failed.Operation == _lock?.Operation:
            case Lost lost when lost.Operation == _lock?.Operation:
                Complain($"is told {outcome}");
                _lock = null;
                break;
            case CommandAnswered answered:
                _open.Remove(answered.Operation);
                machines.Results += answered.Answer is CommandResult ? 1 : 0;
                break;
            default:
                _open.Remove(outcome switch { NotAcquired n => n.Operation, Answered a => a.Query, Unanswered u => u.Query, _ => 0 });
                break;
        }
    }

    private void UseLock(LockClient core, TimeSpan now, Effects effects)
    {
        if (_lock is not var (operation, askedAt, isHeld))
        {
            _lock = (++Number, now, IsHeld: false);
            core.Acquire(now, Number, new Acquire($"{Id}/{Number}", Waits: true), new AcquireTerms(), effects);
        }
        else if (isHeld && Random.Percent(30))
        {
            _lock = null;
            core.Release(now, operation, note: null, effects);
        }
        else if (!isHeld && now - askedAt > Cluster.Plan.Group.ElectionTimeout)
        {
            Complain($"has waited for {now - askedAt} for a free lock");
        }
    }

    private void Complain(string what)
    {
        if (machines.Plan.IsCalm)
            World.Violate("A1", $"the bystander {Id} {what}");
    }
}
