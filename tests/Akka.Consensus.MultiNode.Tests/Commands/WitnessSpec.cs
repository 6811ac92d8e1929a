using System.Runtime.Versioning;
using Akka.Consensus.Locks.Witness;
using Akka.Consensus.MultiNode.Tests.Hosts;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Commands;

/// <summary>The sessions outlast each test, so only a witness or a successor can free a lock.</summary>
[SupportedOSPlatform("linux")]
[Trait("Tier", "gate")]
public sealed class WitnessSpec(SharedCluster shared) : IClassFixture<SharedCluster>, IAsyncLifetime
{
    private const string Closed = "Closed session";

    // The temporary folder of a container is on an overlay, which gives no proof.
    private readonly string _folder = Directory.CreateDirectory($"/dev/shm/akka-consensus-{Guid.NewGuid():n}").FullName;
    private readonly List<LoggedProcess> _processes = [];
    private RealCluster _cluster = shared.Cluster;

    [Fact]
    public async Task A_witness_should_free_the_locks_of_a_killed_process_and_keep_their_delay()
    {
        var (witness, holder) = (StartWitness(_folder), await HoldAsync());
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(holder.File));

        await holder.Process.KillAsync();

        await witness.SaidAsync(Closed);
        await UntilFreeAsync(holder);
        Assert.Single((await _cluster.Locks.DescribeAsync($"{holder.Lock}/delayed", Patience)).KeptBack);
        witness.Signal("TERM");
        Assert.Equal(0, await witness.EndAsync());
    }

    [Fact]
    public async Task A_successor_should_free_them_and_survive_a_late_witness()
    {
        var first = await HoldAsync();
        await first.Process.KillAsync();

        // A hard link is the same file, and outlasts the successor's deletion.
        var late = Directory.CreateDirectory($"{_folder}/late").FullName;
        Assert.Equal(0, await Start("ln", first.File, late).EndAsync());
        var successor = await HoldAsync();
        await UntilFreeAsync(first);
        await StartWitness(late).SaidAsync(Closed);

        await AssertHeldAsync(successor);
    }

    [Fact]
    public async Task A_paused_process_should_keep_its_session()
    {
        var holder = await HoldAsync();
        holder.Process.Signal("STOP");

        await AssertSparedAsync(holder);
    }

    [Fact]
    public async Task A_process_that_is_cut_off_should_keep_its_session()
    {
        await using var network = new Partition();
        await using var own = _cluster = await RealCluster.StartNodesAsync((_, port) => network.Before(port), nodes: 1);
        var port = FreePorts.Take(1);
        var holder = await HoldAsync(network.Before(port));
        network.Cut(port);

        await AssertSparedAsync(holder);
    }

    [Fact]
    public async Task A_process_that_is_shutting_down_should_keep_its_session()
    {
        var holder = await HoldAsync();
        await holder.Process.WriteLineAsync("");
        await holder.Process.SaidAsync(LockHolder.Stopping);

        await AssertSparedAsync(holder);
    }

    [Fact]
    public async Task A_copy_of_the_folder_should_prove_nothing()
    {
        var holder = await HoldAsync();
        var copy = Directory.CreateDirectory($"{_folder}/copy").FullName;
        Assert.Equal(0, await Start("cp", "-a", holder.File, copy).EndAsync());

        await StartWitness(copy).SaidAsync("is a copy");

        await AssertSparedAsync(holder);
    }

    [Fact]
    public async Task A_file_that_was_deleted_and_created_again_should_prove_nothing()
    {
        var holder = await HoldAsync();
        Assert.Equal(0, await Start("sh", "-c", "line=$(cat $0) && rm $0 && echo \"$line\" > $0", holder.File).EndAsync());

        await AssertSparedAsync(holder);
    }

    [Fact]
    public async Task A_process_with_an_unusable_folder_should_warn_and_work()
    {
        await File.WriteAllTextAsync($"{_folder}/file", "");
        var process = StartHolder($"{Guid.NewGuid():n}", $"akka.consensus.witness-dir = {Quoted($"{_folder}/file")}");

        await process.SaidAsync(LockHolder.Holding);

        Assert.Contains("session-ttl", await process.SaidAsync("cannot prove"), StringComparison.Ordinal);
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var process in _processes)
            await process.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    /// <summary>A second process reads the folder at its start, and is killed. That shows when the witness has read it too.</summary>
    private async Task AssertSparedAsync(Holder holder)
    {
        var (witness, other) = (StartWitness(_folder), await HoldAsync());
        await other.Process.KillAsync();
        await witness.SaidAsync(Closed);
        await UntilFreeAsync(other);
        await AssertHeldAsync(holder);
    }

    private async Task AssertHeldAsync(Holder holder) => Assert.Null(await _cluster.Locks.Get(holder.Lock).TryAcquireAsync());

    private async Task UntilFreeAsync(Holder holder) => await (await _cluster.Locks.Get(holder.Lock).AcquireAsync(Patience)).DisposeAsync();

    private async Task<Holder> HoldAsync(string hocon = "")
    {
        var (name, earlier) = ($"witnessed/{Guid.NewGuid():n}", Directory.GetFiles(_folder));
        var process = StartHolder(name, hocon);
        await process.SaidAsync(LockHolder.Holding);
        var file = Assert.Single(Directory.GetFiles(_folder, $"*{SessionFile.Extension}").Except(earlier));
        await UntilAsync(() => new FileInfo(file).Length > 0);
        return new Holder(process, name, file);
    }

    private LoggedProcess StartHolder(string name, string hocon) =>
        Start("dotnet", typeof(LockHolder).Assembly.Location, LockHolder.Command, name, $$"""
            akka.consensus.witness-dir = {{Quoted(_folder)}}
            akka.consensus.client { session-ttl = 10m, contact-points = ["{{_cluster.ContactOf("node-1")}}"] }
            {{hocon}}
            """);

    private LoggedProcess StartWitness(string folder) => Start(Tool.Executable, "witness", folder, "--contact", _cluster.Contacts);

    private LoggedProcess Start(string program, params string[] arguments)
    {
        _processes.Add(LoggedProcess.Start(program, arguments));
        return _processes[^1];
    }

    private sealed record Holder(LoggedProcess Process, string Lock, string File);
}
