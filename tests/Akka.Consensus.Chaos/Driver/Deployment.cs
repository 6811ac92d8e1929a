using System.Collections.Concurrent;
using Akka.Consensus.Chaos.Application;

namespace Akka.Consensus.Chaos.Driver;

/// <summary>The processes of the application, and their supervisor, which restarts what exits. Thread-safe.</summary>
internal sealed class Deployment : IAsyncDisposable
{
    private readonly ConcurrentQueue<MemberProcess> _started = [];
    private readonly PeriodicTimer _timer = new(TimeSpan.FromMilliseconds(50));
    private readonly Task _supervisor;
    private readonly int[] _holds;
    private readonly string _folder;

    public Deployment(Layout layout, string folder)
    {
        (Layout, Network, _holds) = (layout, new Network(layout.Count), new int[layout.Count]);
        _folder = folder;
        Witnesses = new Witnesses(layout, Network, folder);
        Database = layout.HasBank ? new Database(folder) : null;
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

    /// <summary>Null without a bank.</summary>
    public Database? Database { get; }

    public IEnumerable<int> Members => Enumerable.Range(0, Layout.Count);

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

    public void DeleteDataOf(int member) => Directory.Delete(Path.Combine(_folder, $"node-{member}"), recursive: true);

    public async ValueTask DisposeAsync()
    {
        _timer.Dispose();
        Witnesses.Dispose();
        await _supervisor;
        foreach (var process in _started)
        {
            process.Send(Signal.Kill);
            await process.Exit;
            process.Dispose();
        }

        Database?.Dispose();
        Network.Dispose();
    }

    private async Task SuperviseAsync()
    {
        while (await _timer.WaitForNextTickAsync())
        {
            foreach (var member in Members.Where(m => this[m].Exit.IsCompleted && Volatile.Read(ref _holds[m]) == 0))
            {
                Say(this[member].IsLost ? $"member {member} has exited by itself, and restarts" : $"member {member} restarts");
                _started.Enqueue(new MemberProcess(Layout, member, Network, _folder));
            }
        }
    }
}
