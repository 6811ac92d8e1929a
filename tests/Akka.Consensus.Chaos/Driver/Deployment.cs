using System.Collections.Concurrent;
using Akka.Consensus.Chaos.Application;

namespace Akka.Consensus.Chaos.Driver;

/// <summary>The processes of the application, and their supervisor, which restarts what exits. Thread-safe.</summary>
internal sealed class Deployment : IAsyncDisposable
{
    private readonly ConcurrentQueue<MemberProcess> _started = [];
    private readonly PeriodicTimer _timer = new(TimeSpan.FromMilliseconds(50));
    private readonly Task _supervisor;
    private readonly ConcurrentQueue<MemberProcess> _outside = [];
    private readonly int[] _holds = new int[byte.MaxValue];

    // With seats: the members that should run, the successor of each that has exited, and those whose address is gone.
    private readonly List<int> _members;
    private readonly Dictionary<int, int> _successors = [];
    private readonly HashSet<int> _gone = [];
    private readonly string _folder;

    public Deployment(Layout layout, string folder)
    {
        (Layout, Network, _members) = (layout, new Network(layout.Count), [.. Enumerable.Range(0, layout.Count)]);
        _folder = folder;
        Witnesses = new Witnesses(layout, Network, folder);
        if (layout.UsesSqlite)
            Sqlite = new SqliteFile(folder);
        else if (layout.HasStandby)
            ReplicatedDatabase = new ReplicatedDatabase(folder, layout.PoolsSessions);
        else if (layout.HasBank || layout.HasSeats)
            Database = new Database(folder, layout);
        if (layout.HasStandaloneVoters)
            StandaloneVoters.Prepare(folder);
        foreach (var member in Members)
            _started.Enqueue(new MemberProcess(layout, member, Network, folder));
        _supervisor = SuperviseAsync();
    }

    /// <summary>A new one applies to the processes that start afterwards.</summary>
    public Layout Layout { get; set; }

    public Network Network { get; }

    public Witnesses Witnesses { get; }

    /// <summary>Null without a bank or seats on a single PostgreSQL server.</summary>
    public Database? Database { get; }

    /// <summary>Null without a standby.</summary>
    public ReplicatedDatabase? ReplicatedDatabase { get; }

    /// <summary>Null without seats in SQLite.</summary>
    public SqliteFile? Sqlite { get; }

    /// <summary>The members that should run now.</summary>
    public IReadOnlyList<int> Members
    {
        get
        {
            lock (_members)
                return [.. _members];
        }
    }

    /// <summary>The members that run the application.</summary>
    public IReadOnlyList<int> Replicas => Layout.HasSeats ? Members : Layout.Replicas;

    /// <summary>All processes, present and former.</summary>
    public IEnumerable<MemberProcess> Processes => _started;

    /// <summary>The member with the singletons and the shard coordinators.</summary>
    public int Oldest => Instance.In(Processes).Last(instance => instance.Actor == ActorNames.Singleton).Process.Index;

    /// <summary>The members that vote, according to the newest report. With plain Akka, the first ones.</summary>
    public List<int> Voters =>
    [
        .. Processes.SelectMany(process => process.Recorded<View>()).Where(view => view.Voters.Count > 0).MaxBy(view => view.At)?
            .Voters.Keys ?? Members.Take(Layout.MaxVoters),
    ];

    /// <summary>The latest process of a member.</summary>
    public MemberProcess this[int member] => _started.Last(process => process.Index == member);

    public static void Say(string line) => Console.WriteLine($"{DateTime.Now:HH:mm:ss.f} {line}");

    /// <summary>Keeps the supervisor from restarting a member, until <see cref="Release"/>.</summary>
    public void Hold(int member) => Interlocked.Increment(ref _holds[member]);

    public void Release(int member) => Interlocked.Decrement(ref _holds[member]);

    /// <summary>Starts a further member with a seat.</summary>
    public int Add()
    {
        lock (_members)
        {
            var member = Network.Add();
            Say($"member {member} starts");
            _started.Enqueue(new MemberProcess(Layout, member, Network, _folder));
            _members.Add(member);
            return member;
        }
    }

    /// <summary>Takes a member out of the supervisor's care. It keeps running.</summary>
    /// <returns>The member, or the one that has replaced it meanwhile.</returns>
    public int Remove(int member)
    {
        lock (_members)
        {
            while (_successors.TryGetValue(member, out var successor))
                member = successor;
            _members.Remove(member);
            return member;
        }
    }

    /// <summary>Starts a process of another environment, which the oracles do not judge.</summary>
    public MemberProcess StartOutside(Layout layout, int member)
    {
        var process = new MemberProcess(layout, member, Network, _folder);
        _outside.Enqueue(process);
        return process;
    }

    /// <inheritdoc cref="Prober.Quiet"/>
    public void SetQuiet(bool isOn) => Members.ToList().ForEach(member => this[member].Command($"quiet {isOn}"));

    public void DeleteDataOf(int member) => Directory.Delete(Path.Combine(_folder, $"node-{member}"), recursive: true);

    public async ValueTask DisposeAsync()
    {
        _timer.Dispose();
        Witnesses.Dispose();
        await _supervisor;
        foreach (var process in _started.Concat(_outside))
        {
            process.Send(Signal.Kill);
            await process.Exit;
            process.Dispose();
        }

        Database?.Dispose();
        ReplicatedDatabase?.Dispose();
        Network.Dispose();
    }

    private async Task SuperviseAsync()
    {
        while (await _timer.WaitForNextTickAsync())
        {
            foreach (var process in _started.Where(p => HasLostAddress(p) && _gone.Add(p.Index)))
                Network.Remove(process.Index);
            lock (_members)
                _members.FindAll(m => this[m].Exit.IsCompleted && Volatile.Read(ref _holds[m]) == 0).ForEach(Restart);
        }
    }

    /// <summary>A witness is a sidecar, so its pod keeps the address until it is replaced.</summary>
    private bool HasLostAddress(MemberProcess process) =>
        Layout.HasSeats && process.Exit.IsCompleted && !(Layout.ProvesExits && Members.Contains(process.Index));

    private void Restart(int member)
    {
        Say(this[member].IsLost ? $"member {member} has exited by itself, and restarts" : $"member {member} restarts");
        if (Layout.HasSeats)
            _successors[Remove(member)] = Add();
        else
            _started.Enqueue(new MemberProcess(Layout, member, Network, _folder));
    }
}
