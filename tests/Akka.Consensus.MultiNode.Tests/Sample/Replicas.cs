using System.Buffers;
using System.Net;
using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Consensus.Inspection;
using Akka.Consensus.Locks;
using Xunit.Abstractions;

namespace Akka.Consensus.MultiNode.Tests.Sample;

/// <summary>Three processes of the sample shop, without seed nodes. They differ only in their arguments.</summary>
internal sealed partial class Replicas : IAsyncDisposable
{
    public const int Count = 3;

    public static readonly string Executable = Path.Combine(AppContext.BaseDirectory, "Akka.Consensus.Sample");

    private static readonly SearchValues<string> AboutLinks =
        SearchValues.Create(["Downing", "Stopping the host", "with token", "quarantin", "Welcome from"],
            StringComparison.OrdinalIgnoreCase);

    // Ten shards, so these customers are enough to reach each.
    private static readonly string[] Actors = ["tickets", .. "abcdefghijklmnopqrstuvwxyz".Select(customer => $"carts/{customer}")];

    private readonly List<(LoggedProcess Process, DateTime From, DateTime To)> _pauses = [];
    private readonly string _folder = Directory.CreateTempSubdirectory("akka-consensus-").FullName;
    private readonly Partition _network = new() { SparesClients = true, Retransmits = true };
    private readonly List<LoggedProcess> _started = [];
    private readonly LoggedProcess[] _processes = new LoggedProcess[Count];
    private readonly (int Http, int Public, int Own)[] _ports;
    private readonly ITestOutputHelper _output;

    /// <param name="output">Gets, at the end, what the processes have logged about downing and connections.</param>
    /// <param name="canBeCut">Whether the replicas reach each other through proxies, which <see cref="CutOneWay"/> needs.</param>
    public Replicas(ITestOutputHelper output, bool canBeCut = false)
    {
        _output = output;
        var ports = Enumerable.Range(0, Count).Select(_ => FreePorts.Take(1));
        _ports = [.. ports.Select(port => (FreePorts.Take(1), port, canBeCut ? _network.Behind(port) : port))];
        for (var replica = 0; replica < Count; replica++)
            ClosePort(replica);
    }

    /// <summary>The executable of the processes that are started from now on.</summary>
    public string Program { get; set; } = Executable;

    /// <summary>Further environment variables of the processes, as NAME=VALUE.</summary>
    public IReadOnlyList<string> Variables { get; init; } = [];

    /// <summary>Further arguments of the processes.</summary>
    public IReadOnlyList<string> Arguments { get; init; } = [];

    public string Database => $"Data Source={Path.Combine(_folder, "shop.db")}";

    public HttpClient Http { get; } = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = Patience };

    /// <summary>The present process of a replica.</summary>
    public LoggedProcess this[int replica] => _processes[replica];

    /// <summary>The lines that all processes, present and former, have logged above the level Information.</summary>
    public IEnumerable<string> Warnings =>
        _started.SelectMany(process => process.Lines).Where(line => line.Split(':')[0] is "warn" or "fail" or "crit");

    /// <summary>The addresses that any process has logged a decision to down, once for each such line.</summary>
    public IEnumerable<string> Decisions =>
        _started.SelectMany(process => process.Lines).Select(line => Decision().Match(line)).Where(m => m.Success)
            .Select(m => m.Groups[1].Value);

    /// <summary>The singletons and entities that have run twice at once.</summary>
    public IEnumerable<string> Overlaps => Instance.Violations([.. _started.SelectMany(Instance.In)],
        (process, time) => _pauses.Exists(pause => pause.Process == process && pause.From <= time && time <= pause.To));

    public int HostOfSingleton =>
        Array.IndexOf(_processes, _processes.SelectMany(Instance.In).Where(i => i.Actor == "tickets").MaxBy(i => i.Token)!.Process);

    public Uri UriOf(int replica, string path) => new($"http://127.0.0.1:{_ports[replica].Http}/{path}");

    public Task StartAllAsync() => Task.WhenAll(Enumerable.Range(0, Count).Select(StartAsync));

    /// <summary>Starts a replica, and waits until its readiness probe passes.</summary>
    public async Task StartAsync(int replica)
    {
        Start(replica);
        await OpenPortAsync(replica);
        await UntilReadyAsync(replica);
    }

    /// <summary>Starts a further member, which does not vote.</summary>
    public async Task<LoggedProcess> StartNonVoterAsync()
    {
        var process = Start((FreePorts.Take(1), FreePorts.Take(1)), "--Consensus:Name=",
            $"--Consensus:ContactPoints={string.Join(',', Enumerable.Range(0, Count).Select(AddressOf))}");
        await process.SaidAsync("Welcome from");
        return process;
    }

    public Task KillAsync(int replica)
    {
        ClosePort(replica);
        return this[replica].KillAsync();
    }

    public void Pause(int replica)
    {
        _pauses.Add((this[replica], DateTime.UtcNow, DateTime.MaxValue));
        this[replica].Signal("STOP");
    }

    public void Resume(int replica)
    {
        this[replica].Signal("CONT");

        // The process needs a moment to notice its loss, and to stop its actors.
        var pause = _pauses.FindLastIndex(p => p.Process == this[replica]);
        _pauses[pause] = _pauses[pause] with { To = DateTime.UtcNow.AddSeconds(2) };
    }

    /// <summary>Waits until the singleton and every shard answer through a replica. Akka drops messages while they move.</summary>
    public Task UntilActorsAnswerAsync(int replica) => Task.WhenAll(Actors.Select(path => UntilAsync(async () =>
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(1));
        var answer = Http.PostAsync(UriOf(replica, path), content: null, patience.Token);
        await ((Task)answer).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        return answer.IsCompletedSuccessfully && (await answer).IsSuccessStatusCode;
    }, () => $"{path}: {this[replica]}")));

    /// <summary>Waits until a replica sells an article, which needs only a lock.</summary>
    public Task UntilQuorumAsync(int replica) =>
        UntilAsync(async () => (await Http.PostAsync(UriOf(replica, "articles/pear/sales"), content: null)).IsSuccessStatusCode);

    /// <summary>
    /// Makes a replica's proxy refuse connections until its next start. If a connection is accepted and closed at once, Akka may wait 15 s
    /// for its handshake, and takes no connection from that address meanwhile.
    /// </summary>
    public void ClosePort(int replica) => _network.At(_ports[replica].Public)?.Refuse();

    public void CutOneWay(int from, int to) => _network.CutOneWay(_ports[from].Public, _ports[to].Public);

    public void Heal() => _network.Heal();

    public Task EachVoterVotesAsync() => AskAsync(async client =>
    {
        await Voting.EachVoterVotesAsync(client);
        return true;
    });

    public Task<GroupStatus> StatusAsync() => AskAsync(client => ReplicatedLocks.Get(client).GetStatusAsync(Patience));

    public Task<int> LeaderAsync() => AskAsync(async client =>
    {
        var leader = (await ReplicatedLocks.Get(client).GetStatusAsync(Patience)).Members.Single(m => m.Role == "leader");
        return Enumerable.Range(0, Count).Single(replica => AddressOf(replica) == leader.Address);
    });

    /// <summary>What <c>status</c> and the console show.</summary>
    public Task<IReadOnlyList<DownedMember>> DownedAsync() =>
        AskAsync(async client => (await new ConsensusInspector(ReplicatedLocks.Get(client)).GetSummaryAsync()).Value.Downed);

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _started)
            await process.DisposeAsync();
        foreach (var line in _started.SelectMany(process => process.Lines).Where(line => line.ContainsAny(AboutLinks)))
            _output.WriteLine(line.Split("    at ")[0]);
        await _network.DisposeAsync();
        Http.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    public string NameOf(int replica) => $"shop@127.0.0.1:{_ports[replica].Public}";

    public string AddressOf(int replica) => $"akka.tcp://{NameOf(replica)}";

    [GeneratedRegex(@"Downing (?:this node, )?(shop@[\d.]+:\d+)\. ")]
    private static partial Regex Decision();

    private async Task<T> AskAsync<T>(Func<ActorSystem, Task<T>> ask)
    {
        using var client = ActorSystem.Create("client", $$"""
            akka {
              loglevel = OFF
              stdout-loglevel = OFF
              actor.provider = remote
              remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
              consensus.client.contact-points = [{{string.Join(", ", Enumerable.Range(0, Count).Select(r => $"\"{AddressOf(r)}\""))}}]
            }
            """);
        var answer = await ask(client);
        await CoordinatedShutdown.Get(client).Run(CoordinatedShutdown.ClrExitReason.Instance);
        return answer;
    }

    private void Start(int replica) => _processes[replica] = Start((_ports[replica].Http, _ports[replica].Own),
        "--Remote:PublicHostName=127.0.0.1", $"--Remote:PublicPort={_ports[replica].Public}", $"--Consensus:Name=shop-{replica}",
        $"--Consensus:DataDirectory={Path.Combine(_folder, $"shop-{replica}")}",
        $"--Consensus:BootstrapNodes={string.Join(',', Enumerable.Range(0, Count).Select(index => $"shop-{index}"))}");

    private LoggedProcess Start((int Http, int Own) ports, params string[] own)
    {
        _started.Add(LoggedProcess.Start("env",
        [
            .. Variables, Program, $"--Urls=http://127.0.0.1:{ports.Http}", $"--Remote:Port={ports.Own}",
            "--Logging:Console:FormatterName=simple", "--Logging:Console:FormatterOptions:SingleLine=true",
            $"--Consensus:Peers={string.Join(',', _ports.Select(peer => $"127.0.0.1:{peer.Public}"))}", $"--Consensus:Voters={Count}",
            $"--ConnectionStrings:Shop={Database}", $"--Consensus:WitnessDirectory={_folder}/witness-{ports.Own}", .. own, .. Arguments,
        ]));
        return _started[^1];
    }

    private async Task OpenPortAsync(int replica)
    {
        if (_network.At(_ports[replica].Public) is not { } proxy)
            return;
        await this[replica].SaidAsync("Remoting started");
        proxy.Listen();
    }

    private async Task UntilReadyAsync(int replica)
    {
        await this[replica].SaidAsync("Application started");
        await UntilAsync(async () => (await Http.GetAsync(UriOf(replica, "ready"))).StatusCode == HttpStatusCode.OK,
            () => $"{this[replica]}");
    }
}
