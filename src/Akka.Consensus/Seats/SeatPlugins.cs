using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Journal;
using Akka.Consensus.Seats.Database;
using Akka.Event;
using Akka.Persistence;

namespace Akka.Consensus.Seats;

/// <summary>
/// A seat's own instances of the application's plugins. They have a small ActorSystem, because the seat is chosen before the application's
/// exists, and released after it has ended. Thread-safe.
/// </summary>
internal sealed class SeatPlugins : IDisposable
{
    private const string Local = """
        akka {
          loggers = []
          loglevel = ERROR
          stdout-loglevel = OFF
          scheduler.tick-duration = 100ms
          coordinated-shutdown { run-by-clr-shutdown-hook = off, run-by-actor-system-terminate = off }
        }
        """;

    // These may name classes, dispatchers or serializers that only the application's ActorSystem has.
    private static readonly string[] OfApplication =
    [
        "event-adapters", "event-adapter-bindings", "serializer", "plugin-dispatcher", "replay-dispatcher", "materializer-dispatcher",
        "stream-dispatcher", "mailbox", "supervisor-strategy",
    ];

    private readonly ExtendedActorSystem _system;
    private readonly Config _journal;
    private readonly Config _snapshots;
    private readonly PluginDatabase _snapshotDatabase;
    private readonly ActorSystemSetup _setup;
    private readonly string _prefix;
    private DirectTable? _journalTable;
    private DirectTable? _snapshotTable;

    /// <exception cref="ConsensusConfigurationException">The application has no plugins of Akka.Persistence.Sql.</exception>
    public SeatPlugins(Config config, ActorSystemSetup setup, JournalSettings settings, string group)
    {
        (Name, _journal, _snapshots) = PluginSections.Find(config, settings);
        (_setup, _prefix) = (setup, $"{PluginDatabase.Prefix}{group}/");
        Database = PluginDatabase.Of(_journal, setup, settings.AssumeDurable);
        _snapshotDatabase = PluginDatabase.Of(_snapshots, setup, settings.AssumeDurable);
        _system = CreateSystem();
    }

    /// <summary>The id of the application's journal plugin.</summary>
    public string Name { get; }

    /// <summary>The journal's database.</summary>
    public PluginDatabase Database { get; }

    /// <summary>What <see cref="Prepare"/> has found that does not stop the start.</summary>
    public IReadOnlyList<string> Warnings { get; private set; } = [];

    /// <summary>Whether the journal's database had no table at all before <see cref="Prepare"/> created the journal's.</summary>
    public bool FoundEmptyDatabase { get; private set; }

    /// <summary>The limits of the payloads, so that none is cut off.</summary>
    public PluginFormat Format { get; } = new();

    /// <summary>How the databases could lose a vote, at the last look. It refuses only a new group.</summary>
    public string? LossRisk { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    public StatementInterceptor? Interceptor => _setup.Get<StatementInterceptor>().Value;

    private PersistenceExtension Plugins => Persistence.Persistence.Instance.Apply(_system);

    /// <summary>Checks the databases, and creates their tables if the application's plugins would. Call it until it succeeds.</summary>
    /// <exception cref="IOException">A database cannot be reached, or a table or a right is missing.</exception>
    /// <exception cref="TimeoutException">A plugin does not respond.</exception>
    /// <exception cref="JournalException">A database could lose a vote.</exception>
    public void Prepare()
    {
        var own = PluginSections.Own;
        Add(_journal, Database, own.JournalId);
        Add(_snapshots, _snapshotDatabase, own.SnapshotsId);
        Database.RequireDurable();
        _snapshotDatabase.RequireDurable();
        var risk = FindLossRisk();
        if (risk is not null && !Database.HasRows(_prefix + SeatTable.Stream))
            throw new JournalException(risk);
        LossRisk = risk;
        EnsureTable(_journal, RequireJournalTables, () =>
        {
            FoundEmptyDatabase |= Database.IsEmpty();
            CreateTables(own.JournalId, Database.Owner,
                plugins => plugins.JournalFor(own.JournalId), thread => new PluginEvents(thread, _prefix).Highest("#"));
        });
        EnsureTable(_snapshots, RequireSnapshotTable, () => CreateTables(own.SnapshotsId, _snapshotDatabase.Owner,
            plugins => plugins.SnapshotStoreFor(own.SnapshotsId), thread => new PluginSnapshots(thread, _prefix).Latest("#")));
        var bytes = _system.Serialization.FindSerializerForType(typeof(byte[]));
        _journalTable ??= Database.OpenTable(_prefix, keepsConnection: true, bytes);
        _snapshotTable ??= _snapshotDatabase.OpenTable(_prefix, keepsConnection: false, bytes);
        Warnings =
        [
            .. PluginDatabase.Warnings(Database, _snapshotDatabase, database => database.FindOutageRisk()),
            .. WarnOfFormerSnapshots(),
            .. Format.FitTo(Database, _snapshotDatabase),
        ];
    }

    /// <summary>Looks for a standby, or another risk of a loss, that has appeared since <see cref="Prepare"/>.</summary>
    /// <exception cref="IOException">A database cannot be reached.</exception>
    public void InspectAgain() => LossRisk = FindLossRisk();

    /// <summary>Starts a thread that uses the journal plugin. Close it before this is disposed.</summary>
    public PluginEvents OpenEvents(string thread) =>
        new(OpenThread(thread, Database, pool => Plugins.JournalFor(IdOf(PluginSections.Own.JournalId, pool))), _prefix);

    /// <summary>The same for the snapshot plugin.</summary>
    public PluginSnapshots OpenSnapshots() => new(OpenThread(ISnapshotTable.ThreadName, _snapshotDatabase,
        pool => Plugins.SnapshotStoreFor(IdOf(PluginSections.Own.SnapshotsId, pool))), _prefix);

    /// <summary>Closes the plugins' connections once they are idle. A voter must not, because it may not get another one.</summary>
    public void CloseIdleConnections()
    {
        Database.Pool.ClearOwnIfIdle();
        _snapshotDatabase.Pool.ClearOwnIfIdle();
    }

    /// <summary>Executes a statement that the plugins cannot express. Call <see cref="Prepare"/> first.</summary>
    /// <exception cref="IOException">It has failed.</exception>
    public void ExecuteDirectly(Statement statement)
    {
        if (statement is FindSeatRows search)
            search.IsFound = Database.HasRows(_prefix + Seat.StreamPrefix);
        else if (statement is RequireIndex)
            RequireIndex();
        else
            Check((CheckRows)statement);
    }

    /// <summary>Writes to the standard output, as Akka does while an application's loggers do not run.</summary>
    public void Warn(string line) => _system.Settings.StdoutLogger.Tell(new Warning("akka.consensus", typeof(SeatPlugins), line));

    public void Dispose()
    {
        _journalTable?.Dispose();
        _snapshotTable?.Dispose();
        Database.Pool.ClearOwn();
        _snapshotDatabase.Pool.ClearOwn();
        _ = _system.Terminate();
    }

    private static string IdOf(string plugin, int pool) => pool == 0 ? plugin : $"{plugin}-{pool}";

    /// <summary>Initializing locks the application's whole table on PostgreSQL, so it is done only if something is missing.</summary>
    private static void EnsureTable(Config section, Action require, Action initialize)
    {
        try
        {
            require();
        }
        catch (Exception missing) when (missing is JournalException or IOException && section.GetBoolean("auto-initialize", true))
        {
            try
            {
                initialize();
            }
            catch (IOException failure)
            {
                // The table may exist, and lack only an index or a right.
                throw new IOException($"{failure.Message} {missing.Message}", failure);
            }

            require();
        }
    }

    private string? FindLossRisk()
    {
        return Find(Database, _journalTable)
            ?? (Database.SharesDatabase(_snapshotDatabase) ? null : Find(_snapshotDatabase, _snapshotTable));

        static string? Find(PluginDatabase database, DirectTable? table) =>
            database.FindLossRisk(table) is { } risk ? $"The database of {database.Owner} {risk}" : null;
    }

    private PluginThread OpenThread(string name, PluginDatabase database, Func<int, IActorRef> instances) =>
        new(name, _system, instances(0)) { Pool = database.Pool, Instances = instances };

    private void Check(CheckRows check)
    {
        try
        {
            (check is CheckSnapshots ? _snapshotTable : _journalTable)!.Execute(check);
        }
        catch (IOException denial) when (check.IsDenied)
        {
            throw new IOException($"{denial.Message} Seats must update their rows. Allow that, or give the seats tables of their own in "
                + "another database, with akka.consensus.journal.journal-plugin-id and snapshot-plugin-id. To keep the state of an "
                + "existing group, allow updates until you have taken a backup, and set akka.consensus.seats.restore-from.", denial);
        }
    }

    private void RequireJournalTables()
    {
        Database.RequireUniqueIndex();
        Database.RequireTagTable();
    }

    private void RequireIndex()
    {
        try
        {
            Database.RequireUniqueIndex();
        }
        catch (JournalException missing)
        {
            throw new IOException($"Rows of the group are missing, and a restore may be in progress. If not: {missing.Message}", missing);
        }
    }

    /// <summary>An operator may have discarded a group by deleting only its rows, so this is no reason to refuse.</summary>
    private IEnumerable<string> WarnOfFormerSnapshots() => Database.HasRows(_prefix) || !_snapshotDatabase.HasRows(_prefix) ? []
        : ["The database has snapshots of a former group with this name, but none of its journal rows. A new, empty group begins. If you "
            + "have not discarded the former one, a clean-up job has probably deleted its rows. Then restore the database."];

    private ExtendedActorSystem CreateSystem() =>
        (ExtendedActorSystem)ActorSystem.Create("consensus-seat", _setup.And(BootstrapSetup.Create().WithConfig(Local)));

    private void Add(Config section, PluginDatabase database, string id)
    {
        if (_system.Settings.Config.HasPath(id))
            return;

        // A hold must not rest on an uncommitted row. SQLite never shows one without a shared cache, and then takes no write lock.
        var connection = database.VoterConnectionString(isJournal: database == Database);
        var isPrivateSqlite = section.GetString("provider-name", "") == "SQLite.MS"
            && connection?.Contains("shared", StringComparison.OrdinalIgnoreCase) == false;
        for (var pool = 0; pool < PluginPool.Count; pool++)
        {
            var changes = $"read-isolation-level = {(isPrivateSqlite ? "read-uncommitted" : "read-committed")}\n"
                + (database.Pool.ConnectionStringOf(pool) is { } own ? $"connection-string = {SettingValues.Quoted(own)}\n" : "");
            _system.Settings.InjectTopLevelFallback(PluginSections.Copy(section, IdOf(id, pool), changes, OfApplication));
        }
    }

    private void CreateTables(string id, string owner, Func<PersistenceExtension, IActorRef> start, Action<PluginThread> ask)
    {
        var system = CreateSystem();
        system.Settings.InjectTopLevelFallback(PluginSections.Copy(_system.Settings.Config.GetConfig(id), id, "auto-initialize = on"));
        TableCreation.Run(system, owner, () => start(Persistence.Persistence.Instance.Apply(system)), ask);
    }

    private void RequireSnapshotTable()
    {
        var snapshots = OpenSnapshots();
        try
        {
            snapshots.Latest("#");
        }
        catch (IOException failure)
        {
            throw new IOException($"The table of the snapshot plugin cannot be read ({ConnectionMistakes.WordsOf(failure)}).", failure);
        }
        finally
        {
            snapshots.Thread.Close();
        }
    }
}
