using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Journal;
using Akka.Consensus.Seats.Database;
using Akka.Event;

namespace Akka.Consensus.Seats;

/// <summary>The two tables of a process's seats, and its three connections to them. Borrowed seats share those. Thread-safe.</summary>
internal sealed class SeatDatabase : IDisposable
{
    // The sizes of the application's pool from which it can spare one connection, and two.
    private const int SparesOne = 2;
    private const int SparesTwo = 10;

    private const string Untested = "This node keeps its data in SQL Server, on which Akka.Consensus is untested. To test it, put the "
        + "connection string of a test server in AKKA_CONSENSUS_SQLSERVER, and run '.ci/long sqlserver' in the project's repository.";

    // Separate, so that a slow snapshot delays no vote, and a slow vote no renewal of the hold.
    private readonly DatabaseLink _seatsLink;
    private readonly DatabaseLink _journalLink;
    private readonly DatabaseLink _snapshotLink;
    private readonly PluginDatabase _snapshots;
    private readonly string _prefix;
    private volatile bool _hasKeys;
    private ShortColumn? _journalColumn;
    private ShortColumn? _snapshotColumn;

    /// <exception cref="ConsensusConfigurationException">The application has neither the SQL plugins nor a data source.</exception>
    public SeatDatabase(Config config, ActorSystemSetup setup, JournalSettings settings, string group)
    {
        (Name, var journal, var snapshots) = PluginSections.OfSeats(config, setup, settings);
        (_journalLink, _snapshotLink) = (new DatabaseLink(journal, SparesTwo), new DatabaseLink(snapshots, smallestPool: int.MaxValue));
        _seatsLink = new DatabaseLink(journal, SparesOne) { Reconnected = FollowTheName };
        (Journal, _snapshots) = (new(_seatsLink, settings.AssumeDurable), new(_snapshotLink, settings.AssumeDurable));
        (_prefix, Interceptor) = ($"{PluginDatabase.Prefix}{group}/", setup.Get<StatementInterceptor>().Value);
        Log = setup.Get<SeatLog>().Value;
    }

    /// <summary>Where the journal is, for messages.</summary>
    public string Name { get; }

    /// <summary>The journal's database.</summary>
    public PluginDatabase Journal { get; }

    /// <summary>The warning if no spec has run on this kind of database; otherwise null. It does not connect.</summary>
    public string? UntestedWarning => Journal.Connector.Dialect is SqlServerDialect || _snapshots.Connector.Dialect is SqlServerDialect
        ? Untested : null;

    /// <summary>What <see cref="Prepare"/> has found that does not stop the start.</summary>
    public IReadOnlyList<string> Warnings { get; private set; } = [];

    /// <summary>How the databases could lose a vote, at the last look. It refuses only a new group.</summary>
    public string? LossRisk { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    public StatementInterceptor? Interceptor { get; }

    public SeatLog? Log { get; }

    private bool HasOneDatabase => Journal.Connector.SharesDatabase(_snapshots.Connector);

    /// <summary>Checks the databases, and creates their tables if the application's plugins would. Call it until it succeeds.</summary>
    /// <exception cref="IOException">A database cannot be reached, or a table or a right is missing.</exception>
    /// <exception cref="JournalException">A database could lose a vote.</exception>
    public void Prepare()
    {
        Journal.RequireDurable();
        if (!HasOneDatabase)
            _snapshots.RequireDurable();
        InspectAgain();
        if (LossRisk is { } risk && !Journal.HasRows(_prefix + SeatTable.Stream))
            throw new JournalException(risk);
        Journal.EnsureTable();
        _snapshots.EnsureTable();

        // A missing right, or a table of the application's with this name, should end the start.
        OpenSnapshots().Latest("#");
        (_journalColumn, _snapshotColumn) = (Journal.FindShortColumn(), _snapshots.FindShortColumn());
        Warnings =
            [.. new[] { UntestedWarning, FindFormerSnapshots(), _journalColumn?.Warning, _snapshotColumn?.Warning }.OfType<string>()];
    }

    /// <summary>Looks for a standby, or another risk of a loss, that has appeared since <see cref="Prepare"/>.</summary>
    /// <exception cref="IOException">A database cannot be reached.</exception>
    public void InspectAgain() => LossRisk = Journal.FindLossRisk() ?? (HasOneDatabase ? null : _snapshots.FindLossRisk());

    /// <summary>The journal table, for a seat's keeper. Close its thread before this is disposed.</summary>
    public SeatRows OpenSeats() => Open(_seatsLink, _journalColumn, "akka.consensus.seat");

    /// <summary>The same, for the roles.</summary>
    public SeatRows OpenJournal() => Open(_journalLink, _journalColumn, IJournalTable.ThreadName);

    /// <summary>The same for the snapshot table.</summary>
    public SeatRows OpenSnapshots() => Open(_snapshotLink, _snapshotColumn, ISnapshotTable.ThreadName);

    /// <summary>The same for the keys. The connection then stays open, so that a changed password or a full server ends no key.</summary>
    public SeatRows OpenKeys()
    {
        _hasKeys = true;
        return OpenSnapshots();
    }

    /// <summary>Closes the roles' connections once they are idle. A voter must not, because it may not get another one.</summary>
    public void CloseIdleConnections()
    {
        _journalLink.CloseIfIdle();
        if (!_hasKeys)
            _snapshotLink.CloseIfIdle();
    }

    /// <summary>The same for all connections, in a process without a seat.</summary>
    public void CloseAllIdleConnections()
    {
        _seatsLink.CloseIfIdle();
        CloseIdleConnections();
    }

    /// <summary>A runner for a thread that uses only one of the two tables.</summary>
    public StatementRunner RunnerFor(SeatRows rows, Lock gate) =>
        new(rows, rows) { Gate = gate, Inspect = Inspect, Interceptor = Interceptor };

    /// <inheritdoc cref="StatementRunner.Inspect"/>
    /// <exception cref="IOException">It has failed.</exception>
    public void Inspect(Statement statement)
    {
        try
        {
            if (statement is FindSeatRows search)
                search.IsFound = Journal.HasRows(_prefix + Seat.StreamPrefix);
            else
                Journal.RequireTable();
        }
        catch (Exception missing) when (missing is JournalException or ConsensusConfigurationException)
        {
            throw new IOException($"Rows of the group are missing, and a restore may be in progress. If not: {missing.Message}", missing);
        }
    }

    /// <summary>Without a <see cref="Log"/>, it writes to the standard output, as Akka does while its loggers do not run.</summary>
    public void Warn(string line)
    {
        if (Log is null)
            Util.StandardOutWriter.WriteLine($"{new Warning("akka.consensus", typeof(Consensus), line)}");
        else
            Log.Warn(line);
    }

    public void Dispose()
    {
        _seatsLink.Dispose();
        _journalLink.Dispose();
        _snapshotLink.Dispose();
    }

    private SeatRows Open(DatabaseLink link, ShortColumn? column, string thread) =>
        new(new TableSql(link.Connector.Dialect, link.Connector.Names, _prefix), link, column, new SeatThread(thread));

    /// <summary>The name may lead to another server now. The roles must follow, even if the former primary still answers them.</summary>
    private void FollowTheName()
    {
        _journalLink.Expire();
        _snapshotLink.Expire();
    }

    /// <summary>An operator may have discarded a group by deleting only its rows, so this is no reason to refuse.</summary>
    private string? FindFormerSnapshots() => Journal.HasRows(_prefix) || !_snapshots.HasRows(_prefix + Seat.StreamPrefix) ? null
        : "The database has snapshots of a former group with this name, but none of its journal rows. A new, empty group begins. If you "
            + "have not discarded the former one, a clean-up job has probably deleted its rows. Then restore the database.";
}
