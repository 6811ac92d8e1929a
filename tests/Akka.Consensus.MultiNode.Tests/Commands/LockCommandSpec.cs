using System.Globalization;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Commands;

/// <summary><c>akka-consensus lock</c> as a script sees it: its exit code and the effects of its command.</summary>
[Trait("Tier", "gate")]
public sealed class LockCommandSpec(SharedCluster shared) : IClassFixture<SharedCluster>
{
    private readonly RealCluster _cluster = shared.Cluster;

    [Theory(DisplayName = "lock should exit with the command's exit code")]
    [InlineData("exit 0", 0)]
    [InlineData("exit 7", 7)]
    [InlineData("kill -9 $$", 137)]
    public async Task The_exit_code_should_be_the_commands_own(string script, int code)
    {
        var ended = await _cluster.RunAsync("lock", "code", "--", "sh", "-c", script);

        Assert.Equal(code, ended.ExitCode);
    }

    [Fact(DisplayName = "lock should not load what makes it slow: an ActorSystem, or HOCON")]
    public async Task It_should_load_only_what_it_needs()
    {
        // The command's parent is the guard, whose parent is `lock`.
        var ended = await _cluster.RunAsync("lock", "light", "--", "sh", "-c", "cat /proc/$(cut -d' ' -f4 /proc/$PPID/stat)/maps");

        Assert.Contains("/Google.Protobuf.dll", ended.Output, StringComparison.Ordinal);
        Assert.All(["System.Linq.Expressions.dll", "System.Text.RegularExpressions.dll"],
            slow => Assert.DoesNotContain(slow, ended.Output, StringComparison.Ordinal));
    }

    [Fact(DisplayName = "A command that does not exist should give exit code 127 and a one-line error")]
    public async Task A_command_that_does_not_exist_should_be_127()
    {
        var ended = await _cluster.RunAsync("lock", "nothing", "--", "no-such-program");

        Assert.Equal(127, ended.ExitCode);
        Assert.Single(ended.Error.Trim().Split('\n'));
    }

    [Theory(DisplayName = "A lock that is held for the whole wait should give exit code 73, however short the wait is")]
    [InlineData("2s")]
    [InlineData("50ms")]
    [InlineData("0s")]
    public async Task A_lock_that_another_holds_should_be_73(string wait)
    {
        using var holder = _cluster.Start("lock", "busy", "--", "sh", "-c", "echo held; read line");
        Assert.Equal("held", await holder.StandardOutput.ReadLineAsync());

        var refused = await _cluster.RunAsync("lock", "busy", "--wait", wait, "--", "true");

        Assert.Equal(73, refused.ExitCode);
        await holder.StandardInput.WriteLineAsync();
        Assert.Equal(0, (await Tool.EndAsync(holder)).ExitCode);
    }

    [Fact(DisplayName = "An unreachable cluster should give exit code 75 and a hint")]
    public async Task A_cluster_that_cannot_be_reached_should_be_75()
    {
        var ended = await Tool.RunAsync(["lock", "x", "--wait", "1s", "--", "true"], contacts: "akka.tcp://consensus@127.0.0.1:1");

        Assert.Equal(75, ended.ExitCode);
        Assert.Contains("--contact", ended.Error, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "The lock of a killed holder should go to the next waiter after its time to live")]
    public async Task A_holder_that_is_killed_should_be_followed()
    {
        using var holder = _cluster.Start("lock", "killed", "--ttl", Tool.ShortTtl, "--", "sh", "-c",
            "echo $AKKA_CONSENSUS_TOKEN; exec sleep 600");
        var first = long.Parse((await holder.StandardOutput.ReadLineAsync())!, CultureInfo.InvariantCulture);

        holder.Kill(entireProcessTree: true);
        var next = await _cluster.RunAsync("lock", "killed", "--", "sh", "-c", "echo $AKKA_CONSENSUS_TOKEN");

        Assert.Equal(0, next.ExitCode);
        Assert.True(long.Parse(next.Output, CultureInfo.InvariantCulture) > first);
    }

    [Fact(DisplayName = "A holder stopped for longer than its time to live should lose the lock, end its command, and exit with 74")]
    public async Task A_stopped_holder_should_lose_the_lock()
    {
        using var holder = _cluster.Start("lock", "stopped", "--ttl", Tool.ShortTtl, "--", "sh", "-c",
            "trap 'echo ended; exit 0' TERM; echo $AKKA_CONSENSUS_TOKEN; while :; do sleep 0.05; done");
        var first = long.Parse((await holder.StandardOutput.ReadLineAsync())!, CultureInfo.InvariantCulture);

        Tool.Signal(holder.Id, "STOP");
        var next = await _cluster.RunAsync("lock", "stopped", "--", "sh", "-c", "echo $AKKA_CONSENSUS_TOKEN");
        Tool.Signal(holder.Id, "CONT");
        var ended = await Tool.EndAsync(holder);

        Assert.True(next.ExitCode == 0, next.ToString());
        Assert.True(long.Parse(next.Output, CultureInfo.InvariantCulture) > first);
        Assert.Equal(74, ended.ExitCode);
        Assert.Equal("ended", ended.Output.Trim());
    }

    [Fact(DisplayName = "An interrupted lock should forward the signal and release the lock")]
    public async Task An_interrupted_lock_should_give_the_lock_back()
    {
        using var holder = _cluster.Start("lock", "interrupted", "--ttl", "10m", "--", "sh", "-c", "echo held; exec sleep 600");
        Assert.Equal("held", await holder.StandardOutput.ReadLineAsync());

        Tool.Signal(holder.Id, "TERM");
        var ended = await Tool.EndAsync(holder);

        Assert.Equal(143, ended.ExitCode);
        Assert.Equal(0, (await _cluster.RunAsync("lock", "interrupted", "--", "true")).ExitCode);
    }

    [Fact(DisplayName = "locks should show the holder's token, and cluster show should count all nodes")]
    public async Task The_list_should_show_who_holds_what()
    {
        using var holder = _cluster.Start("lock", "shown", "--", "sh", "-c", "echo $AKKA_CONSENSUS_TOKEN; read line");
        var token = await holder.StandardOutput.ReadLineAsync();

        var locks = await _cluster.RunAsync("locks", "shown", "--json");
        var cluster = await _cluster.RunAsync("cluster", "show");

        Assert.Contains(token!, locks.Output, StringComparison.Ordinal);
        Assert.Contains("Count: 3 nodes", cluster.Output, StringComparison.Ordinal);
        await holder.StandardInput.WriteLineAsync();
        Assert.Equal(0, (await Tool.EndAsync(holder)).ExitCode);
    }
}
