using Akka.Consensus.Core.Seats;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Seats;

/// <summary>The application's database, and the connections to it. It executes each statement atomically, at some moment.</summary>
/// <param name="world">The world.</param>
/// <param name="longest">The longest delay of a slow statement. A late one may take several times as long.</param>
internal sealed class SimulatedDatabase(World world, long longest)
{
    private const long Timeout = 2 * Schedule.Second;

    private readonly Dictionary<string, long> _awayUntil = [];
    private readonly List<(string Process, Statement Statement)> _late = [];
    private readonly Dictionary<string, long> _tableReadAt = [];
    private long _awayForAllUntil;
    private int _slow;

    // A restore ends all connections, with the statements that are under way.
    private int _restores;

    /// <summary>Raised after a statement has changed the content. The argument is the content before.</summary>
    public event Action<Statement, DatabaseContent>? Changed;

    public DatabaseContent Content { get; private set; } = DatabaseContent.Empty;

    /// <summary>Whether no slow statement or slow answer is under way.</summary>
    public bool IsCalm => _slow == 0;

    private Prng Random => world.Disks;

    /// <summary>When the database has last looked up the highest row of the table of seats for a process.</summary>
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
    }

    public void Restore(DatabaseContent dump)
    {
        (Content, _restores) = (dump, _restores + 1);
        _late.Clear();
    }

    /// <summary>Fills in the result of a statement, and then calls an action.</summary>
    public void Send(string process, Statement statement, Action answered)
    {
        var restores = _restores;
        if (statement is ReadRow { Stream: SeatTable.Stream } read && FindLateInsert(read) is { } late && Random.Percent(10))
        {
            world.Faults.Note(Fault.SlowWrite, process, $"waits until row {read.Number} has been deleted and inserted again");
            _late.Remove((process, late));
            Stall(read.Number, late);
        }
        else
        {
            Transmit(process, Arrive);
        }

        // Chance alone would hardly ever produce this order.
        void Stall(long row, Statement insert)
        {
            if (world.Faults.IsOver || restores != _restores)
            {
                Arrive();
            }
            else if (Content[SeatTable.Stream].Tombstone > row)
            {
                Execute(process, insert);
                Arrive();
            }
            else
            {
                world.Schedule.After(Schedule.Second, () => Stall(row, insert));
            }
        }

        InsertRows? FindLateInsert(ReadRow of) => _late.Where(late => late.Process == process).Select(late => late.Statement)
            .OfType<InsertRows>().FirstOrDefault(insert => (insert.Batch.Stream, insert.Batch.First) == (of.Stream, of.Number));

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
            else
            {
                statement.Failure = Execute(process, statement) ? null : "The unique index has refused a row.";
                Content.Answer(statement);
                if (statement is ReadHighest { Stream: SeatTable.Stream })
                    _tableReadAt[process] = world.Schedule.Now;

                // A late insert is most dangerous just after a journal has been read.
                if (statement is ReadJournal && Random.Percent(20))
                    ExecuteLate(_ => true);
                if (Strikes(Fault.Doubling, process, "sends a statement twice"))
                    ExecuteLater();
                if (Strikes(Fault.FailedWrite, process, "loses an answer"))
                    Fail(Timeout);
                else
                    Transmit(process, answered);
            }
        }

        void Fail(long after)
        {
            statement.Failure = "The database does not respond.";
            world.Schedule.After(after, answered);
        }

        void ExecuteLater()
        {
            if (statement is ReadHighest or ReadRow or ReadJournal)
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
        var (before, after) = (Content, Content.After(statement));
        if (ReferenceEquals(before, after))
            return true;
        world.Trace.Note(process, $"{(after is null ? "fails to" : "does")} {Describe(statement)}");
        if (after is null)
            return false;
        Content = after;
        Changed?.Invoke(statement, before);
        return true;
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
