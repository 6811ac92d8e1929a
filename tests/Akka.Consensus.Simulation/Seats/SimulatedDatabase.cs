using Akka.Consensus.Core.Seats;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Seats;

/// <summary>The application's database, and the connections to it. It executes each statement atomically, at some moment.</summary>
/// <param name="world">The world.</param>
/// <param name="longest">The longest delay of a slow statement. A late one may take several times as long.</param>
/// <param name="isPostgres">Whether a standby says that it is one, and an operator cancels inserts, at which the server warns.</param>
/// <param name="shell">May have a flaw.</param>
internal sealed class SimulatedDatabase(World world, long longest, bool isPostgres, SeatCores shell)
{
    /// <summary>The timeout of the drivers.</summary>
    public const long Timeout = 2 * Schedule.Second;

    private const string Duplicate = "The unique index has refused a row.";

    private readonly Dictionary<string, long> _awayUntil = [];
    private readonly List<(string Process, Statement Statement)> _late = [];
    private readonly Dictionary<string, long> _tableReadAt = [];
    private readonly Dictionary<string, DatabaseContent?> _transactions = [];
    private long _awayForAllUntil;
    private long _indexedAt;
    private int _slow;

    // A restore or a failover ends all connections, with the statements that are under way, unless a pooler keeps them.
    private int _restores;

    public DatabaseServers Servers { get; } = new(world);

    /// <inheritdoc cref="DatabaseServers.Durable"/>
    public DatabaseContent Content => Servers.Durable;

    /// <summary>Whether a restore has loaded the rows, but not yet created the indexes.</summary>
    public bool LacksIndex => world.Schedule.Now < _indexedAt;

    /// <summary>Whether no slow statement or slow answer is under way.</summary>
    public bool IsCalm => _slow == 0;

    private Prng Random => world.Disks;

    /// <summary>When the primary has last looked up the table of seats for a process.</summary>
    public long TableReadAt(string process) => _tableReadAt.GetValueOrDefault(process);

    /// <summary>Makes the database unreachable for one process, or for all.</summary>
    public void TakeAway(long length, string? process = null)
    {
        var until = world.Schedule.Now + length;
        if (process is null)
            _awayForAllUntil = Math.Max(_awayForAllUntil, until);
        else
            _awayUntil[process] = until;
    }

    public void Heal()
    {
        _awayForAllUntil = 0;
        _awayUntil.Clear();
        _late.Clear();
        Servers.AttachStandby();
        Servers.RouteAllToThePrimary();
    }

    public void Restore(DatabaseContent dump, bool keepsStatements = false)
    {
        Servers.Load(dump);
        Servers.RouteAllToThePrimary();
        if (!keepsStatements)
            EndConnections();
    }

    public void DropIndex(long length) => _indexedAt = world.Schedule.Now + length;

    public void EndConnections()
    {
        _restores++;
        _late.Clear();
    }

    /// <summary>Fills in the result of a statement, and then calls an action.</summary>
    /// <remarks>Anything may happen between an insert and its check, and a proxy may send them to two servers.</remarks>
    public void Send(string process, Statement statement, Action answered)
    {
        if (statement is not InsertRows { Check: { } check })
        {
            SendOne(process, statement, answered);
        }
        else if (shell.ReadsBeforeTheCommit)
        {
            // An open transaction shows its own rows, and otherwise the tables as they were when it began.
            var seen = _transactions.GetValueOrDefault(process)?.After(statement) ?? Servers.Visible.After(statement);
            (_transactions[process] = seen)?.Answer(check);
            SendOne(process, statement, answered);
        }
        else
        {
            SendOne(process, statement, () => (statement.Failure is null ? SendCheck : answered)());
        }

        void SendCheck() => SendOne(process, check, () =>
        {
            statement.Failure = check.Failure;
            answered();
        });
    }

    private void SendOne(string process, Statement statement, Action answered)
    {
        var (restores, isEarly) = (_restores, false);
        Transmit(process, Arrive);

        void Arrive()
        {
            var isAway = restores != _restores || world.Schedule.Now < Math.Max(_awayForAllUntil, _awayUntil.GetValueOrDefault(process));
            if (isAway)
                world.Faults.Note(Fault.CutMessage, process, "does not reach the database");
            if (isAway || Strikes(Fault.Loss, process, "loses a statement"))
            {
                Fail(Random.Percent(50) ? Timeout : 0);
            }
            else if (Strikes(Fault.HungWrite, process, "gives up a statement that is still waiting"))
            {
                ExecuteLater();
                Fail(Timeout);
            }
            else if (Servers.Route(process, statement) is { } stale)
            {
                ReachStale(stale);
            }
            else
            {
                ReachPrimary();
            }
        }

        void ReachPrimary()
        {
            var primary = Servers.Visible;
            primary.Answer(statement);
            if (statement is CheckSeats)
                _tableReadAt[process] = world.Schedule.Now;
            if (!Servers.LacksStandby || !primary.Commits(statement))
            {
                Complete();
                return;
            }

            // The rows stay invisible until the driver cancels the wait. The server that has answered a check must also commit it.
            var promotions = Servers.Promotions;
            world.Schedule.After(CancelledAfter(), () =>
            {
                if (Servers.LacksStandby)
                    world.Probes.Hit(SeatsProbe.CommitWasCancelled);
                if (restores != _restores || (statement is CheckRows && promotions != Servers.Promotions))
                    Fail(after: 0);
                else
                    Complete();
            });
        }

        void Complete()
        {
            statement.Failure = Execute(process, statement) ? FindMissingIndex() : Duplicate;
            WarnIfCancelled(Servers.LacksStandby);

            // A late insert is most dangerous just after a journal has been read.
            if (statement is CheckSeats { Ranges: [.., { Last: long.MaxValue }] } && Random.Percent(10))
                ExecuteLate(_ => true);
            if (Strikes(Fault.Doubling, process, "sends a statement twice"))
                ExecuteLater();
            if (Strikes(Fault.FailedWrite, process, "loses an answer"))
                Fail(Timeout);
            else
                Transmit(process, answered);
        }

        void ReachStale(StaleServer server)
        {
            world.Probes.Hit(server.IsFormerPrimary ? SeatsProbe.FormerPrimaryWasReached : SeatsProbe.StandbyWasReached);
            if (!server.IsFormerPrimary && DatabaseContent.IsWrite(statement))
            {
                statement.Failure = "The server is read-only.";
                Transmit(process, answered);
                return;
            }

            server.Content.Answer(statement);
            var (commits, after) = (server.Content.Commits(statement), server.Content.After(statement));
            (statement.Failure, server.Content) = (after is null ? Duplicate : FindMissingIndex(), after ?? server.Content);
            (statement as CheckRows)?.IsStandby = isPostgres && !server.IsFormerPrimary;
            world.Schedule.After(commits ? CancelledAfter() : 0, () => Transmit(process, answered));
            WarnIfCancelled(commits);
        }

        // A timeout comes without a warning here, as on the other databases.
        void WarnIfCancelled(bool isCancelled)
        {
            if (isCancelled && isEarly && !shell.IgnoresWarnings)
                statement.Failure ??= "The commit was cancelled.";
        }

        // A standby repeats the stages of a restore.
        string? FindMissingIndex() => statement is RequireIndex && LacksIndex ? "The index is missing." : null;

        // A timeout is at least a second.
        long CancelledAfter() => statement is CheckRows { Update: { } update } ? (long)update.Timeout.TotalMicroseconds
            : (isEarly = isPostgres && Random.Percent(50)) ? Random.Between(1, Schedule.Second)
            : Random.Between(Schedule.Second, isPostgres ? Schedule.Second : Timeout);

        void Fail(long after)
        {
            statement.Failure = "The database does not respond.";
            world.Schedule.After(after, answered);
        }

        void ExecuteLater()
        {
            if (statement is CheckRows || !DatabaseContent.IsWrite(statement))
                return;
            _late.Add((process, statement));
            world.Schedule.After(Random.Between(1, Random.Pick([Timeout, longest, 8 * longest])), () => ExecuteLate(statement.Equals));
        }
    }

    private void ExecuteLate(Predicate<Statement> isDue)
    {
        foreach (var late in _late.FindAll(late => isDue(late.Statement)))
        {
            _late.Remove(late);
            Execute(late.Process, late.Statement);
        }
    }

    private static string Describe(Statement statement) => statement switch
    {
        InsertRows { Batch: var batch } => $"insert {batch.First} to {batch.Last} into {batch.Stream}",
        DeleteRows delete => $"delete up to {delete.UpTo} of {delete.Stream}",
        StoreSnapshot store => $"store snapshot {store.Number:x} of {store.Stream}",
        DeleteOlderSnapshots delete => $"delete the snapshots before {delete.Number:x} of {delete.Stream}",
        _ => statement.GetType().Name,
    };

    private bool Execute(string process, Statement statement)
    {
        if (statement is CheckRows || !DatabaseContent.IsWrite(statement))
            return true;
        var isRefused = Servers.Visible.After(statement) is null;
        world.Trace.Note(process, $"{(isRefused ? "fails to" : "does")} {Describe(statement)}");
        return Servers.Execute(statement);
    }

    private void Transmit(string process, Action arrived)
    {
        if (!Strikes(Fault.SlowWrite, process, "waits long for the database"))
        {
            world.Schedule.After(Random.Between(world.Plan.DelayMin, world.Plan.DelayMax), arrived);
            return;
        }

        _slow++;
        world.Schedule.After(Random.Between(1, Random.Pick([Schedule.Second, Schedule.Second, longest])), () =>
        {
            _slow--;
            arrived();
        });
    }

    private bool Strikes(Fault fault, string process, string what)
    {
        var strikes = !world.Faults.IsOver && Random.Chance(world.Plan.Rates[fault]);
        if (strikes)
            world.Faults.Note(fault, process, what);
        return strikes;
    }
}
