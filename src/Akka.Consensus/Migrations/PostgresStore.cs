using System.Data.Common;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Journal;

namespace Akka.Consensus.Migrations;

/// <summary>The store <c>postgresql</c>: a database for each voter.</summary>
/// <remarks>
/// The one row of <c>akka_consensus_voter</c> names the voter that owns the database, and the process that holds it. That process has an
/// advisory lock while it is connected, and can write only while the row names it. A named node's other ids have the tables
/// <c>former_SUFFIX_*</c>.
/// </remarks>
internal sealed class PostgresStore : SqlStore
{
    private const long LockKey = 0x416b4373;
    private const string Owners = "akka_consensus_voter";

    // Precedes the owner after an import. A former release then refuses the database, and its message shows this text.
    private const string Moved = "moved to its data directory, so set journal.store = file: ";

    // The tables of an id that does not own the database are renamed instead, or a former release would give them back to that id.
    private const string MovedTables = "moved_";

    private readonly JournalSettings _settings;
    private bool _isRetired;

    public PostgresStore(JournalSettings settings)
        : this(settings, Connect(settings.ConnectionString))
    {
    }

    private PostgresStore(JournalSettings settings, (string Name, DbConnection Connection) database)
        : base(database.Name, database.Connection) => _settings = settings;

    public override FormerContent Claim(bool hadRows)
    {
        using (AmbientTransaction.Suppress())
            Connection.Open();
        var owner = Exists(Owners) ? Value($"SELECT voter FROM {Owners}") as string : null;
        var isOwn = owner == _settings.Voter || owner == Moved + _settings.Voter;
        var id = new NodeId(_settings.Voter);
        Prefix = isOwn ? "" : $"former_{(NodeName.IsIncarnation(id) ? id.Value.Split(NodeName.Separator)[^1] : "first")}_";
        _isRetired = isOwn ? owner != _settings.Voter : Exists($"{Prefix}{MovedTables}journal");
        if (!isOwn && _isRetired)
            Prefix += MovedTables;
        if (!isOwn && !(hadRows && Exists($"{Prefix}journal")))
        {
            return !hadRows ? new FormerContent(HasJournal: false, HasGroup: owner is not null) : throw new JournalException(
                $"The database '{Name}' does not have the journal of the voter '{_settings.Voter}'. "
                + "Correct akka.consensus.journal.connection-string, or this node's name, node-id or group.");
        }

        // Only the mark tells whether the rows are still the voter's latest.
        if (!hadRows && ReadRoles().Count > 0)
            throw JournalFailures.OtherDirectory(Name, _settings);

        // Retired rows are the latest only until their copy becomes the log file. An older backup of the directory has neither file.
        if (_isRetired && !File.Exists(StoreImport.CopyIn(_settings.DataDirectory)))
        {
            throw new JournalException($"The journal in the database '{Name}' is outdated, because the voter '{_settings.Voter}' has "
                + $"already imported it, but '{Path.GetFullPath(_settings.DataDirectory)}' lacks the imported journal. Start this voter "
                + "with its latest data directory. If that is lost, replace the voter. A node with a name needs only an empty directory.");
        }

        TakeOver();
        return new FormerContent(HasJournal: true,
            Value("SELECT 1 FROM pg_class WHERE relname ~ '^former_.+_journal$' AND pg_table_is_visible(oid)") is not null);
    }

    public override void Retire()
    {
        if (_isRetired)
            return;
        if (Prefix.Length == 0)
        {
            Value($"UPDATE {Owners} SET voter = @p0 WHERE voter = @p1", Moved + _settings.Voter, _settings.Voter);
            return;
        }

        // The statements of one command are one transaction.
        Value($"""
            ALTER TABLE {Prefix}journal RENAME TO {Prefix}{MovedTables}journal;
            ALTER TABLE IF EXISTS {Prefix}snapshot RENAME TO {Prefix}{MovedTables}snapshot
            """);
    }

    protected override bool Exists(string table) => Value("SELECT to_regclass(@p0)::text", table) is not null;

    /// <summary>Npgsql is loaded by name, so that other applications do not need it.</summary>
    private static (string, DbConnection) Connect(string connectionString)
    {
        var npgsql = Type.GetType("Npgsql.NpgsqlFactory, Npgsql")?.GetField("Instance")?.GetValue(null) as DbProviderFactory
            ?? throw new ConsensusConfigurationException(
                "akka.consensus.journal.store is postgresql, but Npgsql is missing. Reference the package Npgsql in your application.");
        var given = npgsql.CreateConnectionStringBuilder()!;
        try
        {
            given.ConnectionString = connectionString;
            given["Pooling"] = false;
            var connection = npgsql.CreateConnection()!;
            connection.ConnectionString = given.ConnectionString;
            return ($"{given["Host"]}:{given["Port"]}/{given["Database"]}", connection);
        }
        catch (Exception unreadable) when (unreadable is ArgumentException or FormatException)
        {
            // Npgsql's message is left out, because it may quote a password.
            throw new ConsensusConfigurationException("akka.consensus.journal.connection-string cannot be parsed by Npgsql.");
        }
    }

    /// <summary>A holder that has lost its connection may still run. It can no longer write, and stops voting within the wait.</summary>
    private void TakeOver()
    {
        // Whatever the server's default is, its crash must not undo the retirement.
        Value("SET synchronous_commit = on");

        // With these, the server notices within half a minute if this process vanishes with the lock.
        Value("SET tcp_keepalives_idle = 10; SET tcp_keepalives_interval = 5; SET tcp_keepalives_count = 4");
        if (Value("SELECT pg_try_advisory_lock(@p0)", LockKey) is not true)
        {
            throw new JournalException($"The database '{Name}' is in use by another process. Stop it, and start this node again. "
                + "If that process's host is down, the server detects it within 30 seconds.");
        }

        // The first release had no such column, and released nothing.
        Value($"ALTER TABLE {Owners} ADD COLUMN IF NOT EXISTS holder TEXT DEFAULT 'unknown'");
        if (Value($"UPDATE {Owners} SET holder = 'replaced' WHERE holder IS NOT NULL RETURNING holder") is not null)
            Thread.Sleep(JournalHold.TakeOverWait);
    }
}
