using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Consensus.Actors;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Seats;
using Akka.Consensus.Seats.Database;

namespace Akka.Consensus.Client;

/// <summary>The group's database, for a process without a seat. It has the voters' addresses and keys. Thread-safe.</summary>
/// <remarks>The process creates no table, and while a voter responds, it keeps only the connection for its key.</remarks>
internal sealed class ClientDatabase : Setup, IDisposable
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    // A holder answers within a second. Until then, the table is read more often.
    private static readonly TimeSpan QuickInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan QuickTime = TimeSpan.FromSeconds(2);

    // An election or a slow response is no reason to ask the database.
    private static readonly TimeSpan SearchAfter = TimeSpan.FromSeconds(2);

    private readonly ConsensusSettings _settings;
    private readonly SeatDatabase _database;
    private readonly Lazy<KeyHandshake> _keys;

    /// <param name="config">The configuration, with the library's defaults.</param>
    /// <param name="setup">May contain a data source, or the plugins' <c>DataOptions</c>.</param>
    /// <exception cref="ConsensusConfigurationException">The configuration names no database.</exception>
    public ClientDatabase(Config config, ActorSystemSetup setup)
    {
        _settings = ConsensusSettings.Create(config);
        _database = new SeatDatabase(config, setup, _settings.Journal, _settings.Group);
        _keys = new(() => new KeyHandshake(_database, _settings.Seats.Times, isClient: true));
    }

    public KeyHandshake Keys => _keys.Value;

    /// <summary>
    /// Whether an address with TLS is contacted before its holder has answered in the table. That saves a short command up to a second,
    /// and the rows of a challenge. Set it only with <see cref="Keys"/>, whose handshake proves the same before any message.
    /// </summary>
    public bool ReliesOnKeys { get; init; }

    /// <summary>Whether the voters are searched. Otherwise the process has contacts of its own, such as a tunnel.</summary>
    public bool FindsVoters { get; init; } = true;

    /// <summary>Why the last search has found no voter; null if it has found one.</summary>
    public string? Problem { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    /// <summary>Searches once, and blocks.</summary>
    /// <param name="patience">How long the holders may take to answer.</param>
    /// <returns>Empty if no voter was found.</returns>
    /// <exception cref="IOException">The database cannot be used, or has no such group.</exception>
    public IReadOnlyList<Address> Find(TimeSpan patience)
    {
        var (search, rows, end) = (new SeatSearch(_settings.Seats.Times), _database.OpenSeats(), Clock.Now + patience);
        try
        {
            var found = Step(search, rows);
            while (found.Count == 0 && search.Listed.Any() && Clock.Now < end && (found = Step(search, rows)).Count == 0)
                Thread.Sleep(QuickInterval);
            return search.HasTable ? found : throw new IOException(Problem);
        }
        finally
        {
            rows.Thread.Close();
        }
    }

    /// <summary>Searches whenever none of these nodes responds.</summary>
    /// <returns>The action that ends this.</returns>
    public Action Follow(KnownNodes nodes)
    {
        var rows = _database.OpenSeats();
        rows.Thread.Post(() => rows.Thread.Try(() => Follow(nodes, rows)));
        return () => Task.Run(rows.Thread.Close);
    }

    public void Dispose()
    {
        if (_keys.IsValueCreated)
            Keys.Close();
        _database.Dispose();
    }

    private static List<Address> AddressesOf(IEnumerable<Seat> seats) =>
        [.. seats.Select(seat => Address.TryParse(seat.Address, out var address) ? address : null).OfType<Address>()];

    private void Follow(KnownNodes nodes, SeatRows rows)
    {
        SeatSearch? search = null;
        var (searchAt, pause) = (Clock.Now + (nodes.All.Count == 0 ? TimeSpan.Zero : SearchAfter), TimeSpan.Zero);
        while (rows.Thread.TrySleep(pause))
        {
            _database.CloseAllIdleConnections();
            if (nodes.IsAnyReachable)
                (search, searchAt, Problem) = (null, Clock.Now + SearchAfter, null);
            else if (FindsVoters && Clock.Now >= searchAt && TryStep(search ??= new(_settings.Seats.Times), rows) is [_, ..] found)
                nodes.ReplaceContacts(found);
            pause = search is not null && Clock.Now - searchAt < QuickTime ? QuickInterval : PollInterval;
        }
    }

    private List<Address> TryStep(SeatSearch search, SeatRows rows)
    {
        try
        {
            return Step(search, rows);
        }
        catch (IOException failure)
        {
            Problem = failure.Message;
            return [];
        }
    }

    private List<Address> Step(SeatSearch search, SeatRows rows)
    {
        try
        {
            _database.RunnerFor(rows, new Lock()).Require(search.Step);
        }
        catch (IOException failure) when (DatabaseErrors.FindDenial(failure.GetBaseException()) is { } denial)
        {
            // The remedy of a replica would be to move the seats.
            throw new IOException($"Only a login that may write the group's tables is admitted. {denial}", failure);
        }
        catch (IOException failure)
        {
            throw new IOException($"The table of seats cannot be read. {failure.Message}", failure);
        }

        var listed = AddressesOf(search.Listed);
        var found = ReliesOnKeys && listed.TrueForAll(Keys.Covers) ? listed : AddressesOf(search.Answered);
        Problem = found.Count > 0 ? null
            : !search.HasTable ? $"The database has no group '{_settings.Group}'. Start the replicas that vote, or check the names of the "
                + "database, the tables and the group."
            : listed.Count == 0 ? "No replica holds a seat in the database. Start the replicas that vote."
            : $"The replicas at {string.Join(", ", listed)} do not respond in the database yet. If that lasts, they have crashed, or use "
                + "another database.";
        return found;
    }
}
