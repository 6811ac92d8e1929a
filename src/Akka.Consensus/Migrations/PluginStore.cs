using Akka.Actor;
using Akka.Consensus.Files;
using Akka.Consensus.Journal;
using Akka.Consensus.Seats.Database;
using Akka.Consensus.Serialization;

namespace Akka.Consensus.Migrations;

/// <summary>The store <c>plugin</c>: rows and snapshots in the application's plugins of Akka.Persistence.Sql.</summary>
/// <remarks>
/// The file <c>journal.owner</c> has a random id, which the voter's row <c>owner</c> repeats. So only this directory's process can write
/// the rows, and the directory's lock is enough.
/// </remarks>
internal sealed class PluginStore : IFormerStore
{
    private const string OwnerFile = "journal.owner";
    private const string RetiredFile = "journal.former.owner";
    private const int PageSize = 256;

    private readonly JournalSettings _settings;
    private readonly IReadOnlyList<string> _roles;
    private readonly PluginDatabase _database;
    private readonly PluginReader _reader;

    /// <exception cref="ConsensusConfigurationException">The application has no plugins of Akka.Persistence.Sql.</exception>
    public PluginStore(ExtendedActorSystem system, JournalSettings settings, IReadOnlyList<string> roles)
    {
        var (id, journal, snapshots) = PluginSections.Find(system.Settings.Config, settings);
        (_settings, _roles, Name, _database) = (settings, roles, id, PluginDatabase.Of(journal, isJournal: true, system.Settings.Setup));
        _reader = new PluginReader(system, journal, snapshots, Prefix);
    }

    public string Name { get; }

    private string Prefix => $"{PluginDatabase.Prefix}{_settings.Voter}/";

    private string OwnerPath => Path.Combine(_settings.DataDirectory, OwnerFile);

    public static bool HasOwnerFile(string directory) => File.Exists(Path.Combine(directory, OwnerFile));

    public static bool IsRetiredIn(string directory) => File.Exists(Path.Combine(directory, RetiredFile));

    public FormerContent Claim(bool hadRows)
    {
        // Only a known kind of database can be searched. Without the owner's file, its tables need not even exist.
        var hasGroup = _database.IsKnown && _database.HasGroup(_settings.Group, countsSeats: true);
        if (!File.Exists(OwnerPath))
        {
            return _database.IsKnown && _database.HasRows(Prefix)
                ? throw JournalFailures.OtherDirectory(Name, _settings)
                : new FormerContent(HasJournal: false, hasGroup);
        }

        if (_reader.Read("owner", from: 1, to: 2, max: 2) is [var owner, ..]
            && !BytesOf(owner.Payload).AsSpan().SequenceEqual(File.ReadAllBytes(OwnerPath)))
        {
            throw JournalFailures.OtherDirectory(Name, _settings);
        }

        return new FormerContent(HasJournal: true, hasGroup);
    }

    public List<(string Role, long Last)> ReadRoles() =>
        [.. _roles.Select(role => (Role: role, Last: _reader.Highest(role))).Where(role => role.Last > 0)];

    public List<(long Number, byte[] Row)> ReadPage(string role, long from) => _reader.Read(role, from, long.MaxValue, PageSize)
        .ConvertAll(row => (row.SequenceNr, PieceRange.Join(BytesOf(row.Payload), number =>
            _reader.Read(PieceRange.IdOf(role), number, number, max: 1) is [{ Payload: byte[] piece }] ? piece : null)));

    public byte[]? ReadSnapshot(string learner)
    {
        try
        {
            return _reader.LatestSnapshot(learner) is { } latest
                ? PieceRange.Join(BytesOf(latest.Snapshot), number => _reader.SnapshotPiece(learner, number))
                : null;
        }
        catch (IOException failure) when (JournalFailures.FindDamage(failure, DatabaseErrors.IsDamage) is not null)
        {
            // The node fetches another one, if it needs one.
            return null;
        }
    }

    public void Retire() => DiskSync.Move(OwnerPath, Path.Combine(_settings.DataDirectory, RetiredFile));

    public void Dispose()
    {
    }

    /// <summary>Release 0.3 stored each payload as a <see cref="StoredRow"/>. No bytes are reported as damage.</summary>
    private static byte[] BytesOf(object payload) => payload as byte[] ?? (payload as StoredRow)?.Bytes ?? [];
}
