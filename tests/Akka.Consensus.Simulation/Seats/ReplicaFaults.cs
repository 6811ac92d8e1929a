using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Seats;

/// <summary>Outages, pauses, crashes and deployments. <see cref="SimulatedDatabase"/> has the faults of single statements.</summary>
internal sealed class ReplicaFaults(ReplicaSet replicas)
{
    public Prng Random { get; } = new(replicas.World.RandomSeed, RandomStream.Faults);

    private World World => replicas.World;

    private bool IsOver => World.Schedule.Now >= World.Plan.FaultyTime;

    public void Begin()
    {
        Repeat(Fault.Split, () => TakeDatabaseAway(Fault.Split, from: null));
        Repeat(Fault.Isolation, Isolate);
        Repeat(Fault.NodePause, PauseSoon);
        Repeat(Fault.NodeCrash, replicas.Crash);
        Repeat(Fault.CrashOfAll, CrashMost);
        Repeat(Fault.Leave, Deploy);
        Repeat(Fault.LaggingStandby, Lag);
        Repeat(Fault.LostStandby, LoseStandby);
        replicas.Borrowed += StrikeBorrower;
    }

    /// <summary>Ends the faults of the database. A slow statement or a pause that has begun runs out.</summary>
    public void End()
    {
        World.Faults.IsOver = true;
        replicas.Database.Heal();
    }

    /// <summary>Injects a fault at the plan's rate, until the fault phase ends.</summary>
    public void Repeat(Fault fault, Action strike)
    {
        if (World.Plan.Rates[fault] == 0)
            return;
        World.Schedule.After(Random.Between(1, 2 * World.Plan.Rates[fault]), () =>
        {
            if (IsOver)
                return;
            strike();
            Repeat(fault, strike);
        });
    }

    public void Pause(SeatProcess process)
    {
        if (IsOver)
            return;
        var (length, stopsClock) = (DrawLength(), Random.Chance(World.Plan.Rates[Fault.ExcessiveDrift]));
        var fault = stopsClock ? Fault.ExcessiveDrift : Fault.NodePause;
        World.Faults.Note(fault, process.Name, $"pauses for {length / Schedule.Millisecond} ms");
        process.Pause(length, stopsClock);
        Replace(process, away: length);
    }

    private void Repeat(Fault fault, Action<SeatProcess> strike) => Repeat(fault, () =>
    {
        if (replicas.Processes.Count > 0)
            strike(Random.Pick(replicas.Processes));
    });

    private void Isolate(SeatProcess process) => Replace(process, away: TakeDatabaseAway(Fault.Isolation, process.Name));

    /// <summary>Fewer replicas may return than a majority needs.</summary>
    private void CrashMost()
    {
        replicas.Processes.Skip(Random.Pick([0, 0, 1])).ToList().ForEach(replicas.Crash);
        if (Random.Percent(50))
            replicas.Wanted = Random.Pick([1, 1, 2]);
    }

    /// <summary>A loan lasts only seconds, so the faults of the plan would rarely strike during one.</summary>
    private void StrikeBorrower(SeatProcess process)
    {
        (Fault Fault, Action<SeatProcess> Strike)[] faults =
            [(Fault.NodeCrash, replicas.Crash), (Fault.NodePause, PauseSoon), (Fault.Isolation, Isolate), (Fault.Leave, _ => Deploy())];
        var (fault, strike) = Random.Pick(faults);
        if (World.Plan.Rates[fault] == 0)
            return;
        World.Schedule.After(Random.Between(1, 4 * Schedule.Second), () =>
        {
            if (!IsOver && process.IsUp)
                strike(process);
        });
    }

    /// <summary>Often about one wait, where a hold and a takeover come closest, or so long that a successor gets far.</summary>
    private long DrawLength()
    {
        var (wait, longest) = (replicas.Plan.Wait, replicas.Plan.LongestFault);
        var (least, most) = Random.Pick([(wait * 9 / 10, wait * 3 / 2), (1, 2 * wait), (2 * wait, longest)]);
        return Random.Between(least, most);
    }

    private long TakeDatabaseAway(Fault fault, string? from)
    {
        var length = DrawLength();
        World.Faults.Note(fault, from ?? "all", $"loses the database for {length / Schedule.Millisecond} ms");
        replicas.Database.TakeAway(length, from);
        return length;
    }

    /// <summary>A standby stops to follow. Some time later, a process gets it from DNS, from a list of hosts, or from a proxy.</summary>
    private void Lag()
    {
        var (content, getsOnlyReads) = (replicas.Database.Content, Random.Percent(50));
        World.Schedule.After(Random.Between(1, Random.Pick([Schedule.Second, 2 * replicas.Plan.Wait])), () =>
            Misroute(Fault.LaggingStandby, (until, percent) => new StaleServer(content, until, percent) { GetsOnlyReads = getsOnlyReads }));
    }

    private void LoseStandby()
    {
        var servers = replicas.Database.Servers;
        if (servers.LacksStandby)
            return;
        World.Faults.Note(Fault.LostStandby, "database", "loses its synchronous standby");
        servers.DetachStandby();
        World.Schedule.After(Random.Between(1, Random.Pick([1, 4 * Schedule.Second, replicas.Plan.Wait])), () =>
        {
            if (IsOver || Random.Percent(30))
            {
                servers.AttachStandby();
                return;
            }

            World.Trace.Note("database", "fails over");
            var former = servers.Promote();
            if (Random.Percent(50))
                replicas.Database.EndConnections();
            if (Random.Percent(60))
                Misroute(Fault.LostStandby, (until, percent) => new StaleServer(former, until, percent) { IsFormerPrimary = true });
        });
    }

    /// <summary>It strikes a running process, which may then be replaced, or the next one that starts.</summary>
    private void Misroute(Fault fault, Func<long, int, StaleServer> create)
    {
        if (IsOver)
            return;
        var process = replicas.Processes.Count > 0 && Random.Percent(70) ? Random.Pick(replicas.Processes) : null;
        var (name, length) = (process?.Name ?? replicas.NextName, DrawLength());
        World.Faults.Note(fault, name, $"reaches a stale server for {length / Schedule.Millisecond} ms");
        replicas.Database.Servers.Misroute(name, create(World.Schedule.Now + length, Random.Pick([30, 100, 100])));
        if (process is not null)
            Replace(process, away: length);
    }

    /// <summary>A pause is most dangerous while a statement is under way, and chance alone would rarely put it there.</summary>
    private void PauseSoon(SeatProcess process)
    {
        if (Random.Percent(50))
            Pause(process);
        else
            process.OnNextStatement = () => Pause(process);
    }

    /// <summary>The orchestrator may give up on a process, and start another. Its signal arrives only when the process is back.</summary>
    private void Replace(SeatProcess process, long away)
    {
        if (Random.Percent(50))
            process.Stop(after: away + Random.Pick([0, Schedule.Second]));
    }

    /// <summary>Scales the deployment, or replaces some or all replicas.</summary>
    private void Deploy()
    {
        if (Random.Percent(40))
            replicas.Wanted = (int)Random.Between(0, SeatsPlan.MostReplicas);
        else
            replicas.Staying.Take((int)Random.Between(1, SeatsPlan.MostReplicas)).ToList().ForEach(process => process.Stop());
        World.Faults.Note(Fault.Leave, "all", $"are deployed as {replicas.Wanted} replicas");
    }
}
