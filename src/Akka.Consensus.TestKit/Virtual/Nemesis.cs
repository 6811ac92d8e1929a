using Akka.Consensus.Simulation;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.TestKit.Virtual;

/// <summary>Draws the faults of a run, and ends them. Each fault has its own random numbers, so leaving one out moves no other.</summary>
internal sealed class Nemesis(SimulationRun run, SimulatedFaults allowed)
{
    private const int HolderPercent = 70;
    private const int MostCallsAhead = 4;

    private readonly Prng _plan = new((ulong)run.Script.Seed, RandomStream.Faults);
    private readonly long _timeToLive = VirtualTime.Microseconds(run.Settings.Consensus.Client.SessionTimeToLive);

    // A process has one fault at a time, so that the end of one does not end another.
    private readonly HashSet<Process> _afflicted = [];
    private readonly List<(long Call, Action<AppProcess> Strike)> _ambushes = [];
    private long _calls;
    private int _drawn;
    private int _healings;

    /// <summary>The numbers of the faults that have happened.</summary>
    public List<int> Injected { get; } = [];

    /// <summary>Longer than a call without a timeout of its own waits.</summary>
    public long AnswerLoss => VirtualTime.Microseconds(run.Settings.Consensus.RequestTimeout) + Schedule.Second;

    /// <summary>Schedules faults from now on. Most seeds have few kinds, so that no kind always hides another.</summary>
    public void Begin(long duration)
    {
        List<SimulatedFaults> all = [.. Enum.GetValues<SimulatedFaults>().Where(kind => int.IsPow2((int)kind) && allowed.HasFlag(kind))];
        List<SimulatedFaults> kinds = [.. all.OrderBy(_ => _plan.Next()).Take(_plan.Pick([1, 1, 2, 2, 3, all.Count]))];
        var (gap, healings) = (_plan.Between(_timeToLive / 2, 2 * _timeToLive), _healings);
        for (var at = _plan.Below(Math.Clamp(duration, 1, gap)); at < duration && kinds.Count > 0; at += 1 + _plan.Below(gap))
        {
            var (number, kind, random) = (_drawn++, _plan.Pick(kinds), new Prng(_plan.Next()));
            if (run.Script.Kept?.Contains(number) == false)
                continue;
            run.World.Schedule.After(at, () =>
            {
                if (healings != _healings)
                    return;
                Injected.Add(number);
                Inject(kind, random);
            });
        }
    }

    /// <summary>A process is about to call a resource. A fault may have waited for that.</summary>
    public void OnCall(AppProcess caller)
    {
        _calls++;
        foreach (var (_, strike) in _ambushes.Where(ambush => ambush.Call == _calls))
            strike(caller);
    }

    public void Heal()
    {
        _healings++;
        _ambushes.Clear();
        _afflicted.Clear();
        run.Processes.ForEach(process => process.Heal());
        foreach (var voter in run.Voters.Nodes)
            Start(voter);
    }

    /// <summary>Crashes voters.</summary>
    public void Crash(IEnumerable<Node> voters)
    {
        foreach (var voter in voters.Where(voter => voter.IsUp))
        {
            run.NoteFault(voter.Name, voter == run.Voters.Leader ? "crashes as the leader" : "crashes");
            voter.Crash();
        }
    }

    private void Start(Node voter)
    {
        if (!voter.IsUp)
            run.NoteFault(voter.Name, "starts again");
        voter.Start();
    }

    private void Inject(SimulatedFaults kind, Prng random)
    {
        // Most faults outlast a session.
        var duration = random.Percent(35) ? random.Between(1, _timeToLive) : random.Between(_timeToLive, 2 * _timeToLive);
        if (kind is SimulatedFaults.LeaderCrash or SimulatedFaults.QuorumLoss)
        {
            List<Node> voters = [.. run.Voters.Indispensable.Take(kind == SimulatedFaults.LeaderCrash ? 1 : int.MaxValue)];
            Crash(voters);
            EndAfter(duration, () => voters.ForEach(Start));
        }
        else if (kind == SimulatedFaults.LateCall
            || (kind is SimulatedFaults.Pause or SimulatedFaults.Crash && _calls > 0 && random.Percent(70)))
        {
            // The moment between a check and a write is too short for a fault at a random time.
            _ambushes.Add((_calls + random.Between(1, MostCallsAhead), victim => Strike(victim, kind, duration)));
        }
        else if (Pick(random) is { } victim)
        {
            Strike(victim, kind, duration);
        }
    }

    private void Strike(AppProcess victim, SimulatedFaults kind, long duration)
    {
        if (!_afflicted.Add(victim))
            return;
        var end = Afflict(victim, kind, duration);
        EndAfter(duration, () =>
        {
            _afflicted.Remove(victim);
            end();
        });
    }

    /// <returns>What ends the fault.</returns>
    private Action Afflict(AppProcess victim, SimulatedFaults kind, long duration)
    {
        switch (kind)
        {
            case SimulatedFaults.Pause:
                victim.Freeze();
                return victim.Thaw;
            case SimulatedFaults.Isolation:
                victim.Isolate();
                return victim.Reconnect;
            case SimulatedFaults.Crash:
                victim.Crash();
                return victim.Restart;
            case SimulatedFaults.LostAnswer:
                victim.LoseAnswers(AnswerLoss);
                return () => victim.LoseAnswers(0);
            case SimulatedFaults.LateCall when allowed.HasFlag(SimulatedFaults.Isolation) && duration > _timeToLive:
                // One failure of the network holds the call up, and ends the session.
                victim.NextCallDelay = duration;
                victim.Isolate();
                return victim.Reconnect;
            default:
                victim.NextCallDelay = duration;
                return () => victim.NextCallDelay = 0;
        }
    }

    /// <summary>Mostly a process that holds a lock, because little can go wrong with the others.</summary>
    private AppProcess? Pick(Prng random)
    {
        List<AppProcess> free = [.. run.Processes.Where(process => process.IsUp && !_afflicted.Contains(process))];
        var among = random.Percent(HolderPercent) && free.FindAll(p => p.Life.Clients.Story.HoldsAny) is { Count: > 0 } holders
            ? holders
            : free;
        return among.Count == 0 ? null : random.Pick(among);
    }

    private void EndAfter(long duration, Action end)
    {
        var healings = _healings;
        run.World.Schedule.After(duration, () =>
        {
            if (healings == _healings)
                end();
        });
    }
}
