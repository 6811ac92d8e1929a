using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Seats;

/// <summary>Takes dumps, and restores them at any moment. A dump of a history that a restore has abandoned is a foreign one.</summary>
internal sealed class Restores(ReplicaSet replicas, SeatedNodes group, ReplicaFaults faults)
{
    private const long Second = Schedule.Second;

    private readonly List<Dump> _dumps = [];
    private Dump? _last;

    private sealed record Dump(DatabaseContent Content, SeatHistory Seats, GroupHistory Group, Dump? Previous);

    /// <summary>Whether a restore is under way.</summary>
    public bool IsRestoring { get; private set; }

    private World World => replicas.World;

    private Prng Random => faults.Random;

    private long Wait => replicas.Plan.Wait;

    public void Tick()
    {
        if (Random.Percent(3) && !IsRestoring)
            TakeDump();
    }

    /// <summary>A stopped clock hides a pause, so those runs have only restores that no process outlives.</summary>
    public void Restore()
    {
        if (IsRestoring || _last is null)
            return;
        if (World.Plan.Rates[Fault.ExcessiveDrift] == 0 && Random.Percent(60))
            RestoreUnderReplicas(Random.Pick(_dumps));
        else
            RestoreAfterStop(Random.Pick([_last, _last.Previous ?? _last, _last.Previous?.Previous ?? _last]));
    }

    private Dump TakeDump()
    {
        _dumps.Add(_last = new Dump(replicas.Database.Content, replicas.Checker.History, group.History, _last));
        return _last;
    }

    /// <summary>A successor may take a seat in the restored database, before the paused processes return with valid holds.</summary>
    private void ReplaceBriefly()
    {
        replicas.Proofs.AddRange(replicas.All.Values.Where(process => !process.IsUp).Select(process => process.Id));
        foreach (var process in replicas.Staying)
        {
            var length = Random.Between(Wait / 8, Wait * 3 / 4);
            process.Pause(length, stopsClock: false);
            process.Stop(after: length + Second);
        }
    }

    /// <summary>The dump that a restore has replaced may follow soon, as a newer copy of another environment does.</summary>
    private void RestoreUnderReplicas(Dump dump)
    {
        if (IsRestoring || dump.Seats.Table.Number == 0 || World.Schedule.Now >= World.Plan.FaultyTime)
            return;
        var replaced = TakeDump();
        if (replicas.Processes.Count > 0 && Random.Percent(50))
            faults.Pause(Random.Pick(replicas.Processes));
        var length = new DatabaseSwap(replicas).Begin(dump.Content, dump.Seats, outlastsHolds: Random.Percent(30));
        replicas.Database.DropIndex(length += Random.Pick([0, Random.Between(1, Wait)]));
        (_last, group.History, IsRestoring) = (dump, dump.Group, true);
        World.Schedule.After(length, () => IsRestoring = false);
        if (Random.Percent(40))
            World.Schedule.After(length + Random.Between(Second, Wait), () => RestoreUnderReplicas(replaced));
    }

    /// <summary>The database may first go back in an instant, as in a failover. That is noticed later, and the dump is restored.</summary>
    private void RestoreAfterStop(Dump dump)
    {
        (_last, IsRestoring) = (dump, true);
        var isCareless = Random.Percent(60) && !replicas.Processes.Exists(process => process.IsOutsider);
        if (isCareless)
        {
            Load(keepsStatements: Random.Percent(50));
            replicas.Checker.Lose();
            replicas.Checker.MayLoseVotes = true;
            if (Random.Percent(50))
                ReplaceBriefly();
        }

        World.Schedule.After(isCareless ? Random.Between(Wait, 3 * Wait) : 0, () =>
        {
            replicas.Processes.ForEach(process => process.Exit("is stopped for the restore"));
            replicas.IsSuspended = true;
            Load(keepsStatements: false);
            replicas.Checker.GoBackTo(dump.Seats);
            group.History = dump.Group;
            World.Schedule.After(Second, () => IsRestoring = replicas.IsSuspended = false);
        });

        void Load(bool keepsStatements)
        {
            World.Faults.Note(Fault.RevertedDisk, "database", "is restored");
            replicas.Database.Restore(dump.Content, keepsStatements);
            if (!keepsStatements)
                replicas.Database.TakeAway(Random.Between(2 * Second, Wait));
        }
    }
}
