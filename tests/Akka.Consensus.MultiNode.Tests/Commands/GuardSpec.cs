using System.Diagnostics;
using System.Globalization;
using Akka.Consensus.Cli;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Commands;

/// <summary>
/// A command run by <c>lock</c> never continues without its lock, whatever happens to <c>lock</c> itself and however the command's
/// processes detach.
/// </summary>
[Trait("Tier", "gate")]
public sealed class GuardSpec(SharedCluster shared) : IClassFixture<SharedCluster>
{
    private readonly RealCluster _cluster = shared.Cluster;

    [Fact(DisplayName = "When lock is stopped or killed, even by name, its command should end before the lock is granted again")]
    public Task When_lock_is_killed_its_command_should_be_gone() =>
        Task.WhenAll(SignalAsync("KILL", isByName: false), SignalAsync("STOP", isByName: false), SignalAsync("KILL", isByName: true));

    private async Task SignalAsync(string signal, bool isByName)
    {
        var name = $"guarded-{signal}-{isByName}";
        using var holder = _cluster.Start("lock", name, "--ttl", Tool.ShortTtl, "--", "sh", "-c",
            "trap '' TERM; echo $$; while :; do sleep 0.05; done");
        var command = await holder.StandardOutput.ReadLineAsync().WaitAsync(Patience);

        if (isByName)
            Tool.Signal(signal, [holder.Id, .. ChildrenOf(holder.Id).Where(IsCalledLikeTheTool)]);
        else
            Tool.Signal(holder.Id, signal);
        var next = await _cluster.RunAsync("lock", name, "--", "sh", "-c", $"! grep 'State:.[^Z]' /proc/{command}/status");

        Assert.True(next.ExitCode == 0, next.ToString());
        holder.Kill();
    }

    [Fact(DisplayName = "A stopped guard that resumes after the lock has expired should kill the command without a SIGTERM first")]
    [Trait("Tier", "long")]
    public async Task A_guard_that_comes_too_late_should_not_ask()
    {
        var asked = Path.Combine(_cluster.Folder, "asked");
        using var holder = _cluster.Start("lock", "late", "--ttl", Tool.ShortTtl, "--", "sh", "-c",
            $"trap 'touch {asked}' TERM; echo $$; while :; do sleep 0.05; done");
        var command = int.Parse((await holder.StandardOutput.ReadLineAsync().WaitAsync(Patience))!, CultureInfo.InvariantCulture);
        var guard = ChildrenOf(holder.Id).Single();

        // When the guard resumes, it reads messages from `lock` that are out of date.
        Tool.Signal(guard, "STOP");
        await UntilWordIsUnreadAsync(guard);
        Tool.Signal(holder.Id, "KILL");
        Assert.Equal(0, (await _cluster.RunAsync("lock", "late", "--", "true")).ExitCode);
        Tool.Signal(guard, "CONT");
        await UntilGoneAsync(command);

        Assert.False(File.Exists(asked));
    }

    [Fact(DisplayName = "When the first process of a command is killed, its other processes should be terminated")]
    public async Task When_the_first_process_is_killed_the_others_should_be_ended()
    {
        using var holder = _cluster.Start("lock", "group", "--", "sh", "-c", "setsid sleep 600 >/dev/null 2>&1 & echo $!; kill -9 $$");
        var left = int.Parse((await holder.StandardOutput.ReadLineAsync().WaitAsync(Patience))!, CultureInfo.InvariantCulture);

        Assert.Equal(137, (await Tool.EndAsync(holder)).ExitCode);
        Assert.False(IsRunning(left));
    }

    [Fact]
    public async Task When_a_script_dies_of_a_signal_its_children_should_be_ended_before_the_lock_is_released()
    {
        using var holder = _cluster.Start("lock", "script", "--", "sh", "-c", "sleep 600 >/dev/null 2>&1 & echo $!; wait");
        var child = int.Parse((await holder.StandardOutput.ReadLineAsync().WaitAsync(Patience))!, CultureInfo.InvariantCulture);

        Tool.Signal(holder.Id, "TERM");

        Assert.Equal(143, (await Tool.EndAsync(holder)).ExitCode);
        Assert.False(IsRunning(child));
    }

    [Fact(DisplayName = "A guard that resumes after the lock was lost should not start the command")]
    public async Task A_guard_that_comes_too_late_should_not_start_the_command()
    {
        var started = Path.Combine(_cluster.Folder, "started");
        var before = await _cluster.Locks.Get("unstarted").AcquireAsync(Patience);
        using var holder = _cluster.Start("lock", "unstarted", "--ttl", Tool.ShortTtl, "--", "touch", started);
        await UntilAsync(async () => (await _cluster.Locks.DescribeAsync("unstarted", Patience)).Waiting > 0);
        var guard = ChildrenOf(holder.Id).Single();
        Tool.Signal(guard, "STOP");
        await before.DisposeAsync();
        await UntilWordIsUnreadAsync(guard);
        Tool.Signal(holder.Id, "KILL");
        await _cluster.GrantAsync("unstarted");

        Tool.Signal(guard, "CONT");
        await UntilGoneAsync(guard);

        Assert.False(File.Exists(started));
    }

    [Fact(DisplayName = "A guard that was stopped should act on the latest message from lock, not on the age of an earlier one")]
    [Trait("Tier", "long")]
    public async Task A_guard_that_was_stopped_should_go_by_the_last_word()
    {
        using var holder = _cluster.Start("lock", "heard", "--ttl", Tool.ShortTtl, "--", "sh", "-c", "echo runs; read line; exit 3");
        await holder.StandardOutput.ReadLineAsync().WaitAsync(Patience);
        var guard = ChildrenOf(holder.Id).Single();

        // Longer than the lock stays valid without a renewal. The delay is the subject of the test, not a wait for a condition.
        Tool.Signal(guard, "STOP");
        await Task.Delay(TimeSpan.FromSeconds(16));
        Tool.Signal(guard, "CONT");
        await holder.StandardInput.WriteLineAsync();

        Assert.Equal(3, (await Tool.EndAsync(holder)).ExitCode);
    }

    [Fact(DisplayName = "When its guard is killed, lock should terminate the command and all its descendants")]
    public async Task When_its_guard_is_killed_lock_should_end_the_command()
    {
        var mark = $"mark-{Guid.NewGuid():N}";
        using var holder = await StartClearedAsync(mark,
            "setsid -f sh -c 'while :; do sleep 0.05; done' {0}; echo ready; exec sleep 600");

        Tool.Signal(ChildrenOf(holder.Id).Single(), "KILL");
        var ended = await Tool.EndAsync(holder);

        Assert.True(ended.ExitCode == 74, ended.ToString());
        AssertGone(mark);
    }

    [Fact(DisplayName = "A process that a command leaves running on purpose should survive, however late lock releases the lock")]
    [Trait("Tier", "long")]
    public async Task What_a_command_has_left_should_go_on()
    {
        using var holder = _cluster.Start("lock", "left", "--ttl", Tool.ShortTtl, "--", "sh", "-c",
            "sh -c 'while :; do sleep 0.05; done' & echo $!; read line");
        var left = int.Parse((await holder.StandardOutput.ReadLineAsync().WaitAsync(Patience))!, CultureInfo.InvariantCulture);
        var guard = ChildrenOf(holder.Id).Single();

        // The command ends while `lock` is stopped, and the lock is granted to another client before `lock` notices.
        Tool.Signal(holder.Id, "STOP");
        await holder.StandardInput.WriteLineAsync();
        Assert.Equal(0, (await _cluster.RunAsync("lock", "left", "--", "true")).ExitCode);
        await UntilGoneAsync(guard);

        Assert.True(IsRunning(left));
        Tool.Signal(left, "KILL");
        holder.Kill();
    }

    [Theory(DisplayName = "A command should be killed before its lock can expire, after a grace period for cleanup")]
    [InlineData(1_000)]
    [InlineData(10_000)]
    [InlineData(86_400_000)]
    public void A_command_should_be_gone_before_its_lock_can_be_anothers(int milliseconds)
    {
        var (deadline, timeToLive) = (TimeSpan.FromDays(2), TimeSpan.FromMilliseconds(milliseconds));

        var limits = RunLimits.Before(deadline, timeToLive);

        Assert.InRange(limits.Kill, deadline - TimeSpan.FromMilliseconds(500), deadline - TimeSpan.FromMilliseconds(100));
        Assert.InRange(limits.Ask, deadline - (timeToLive / 2), limits.Kill - TimeSpan.FromMilliseconds(200));
    }

    /// <summary>Commands whose processes have a marker in their command lines.</summary>
    private static readonly string[] Cleared =
    [
        "echo ready; while :; do sleep 0.05; done",
        "sh -c \"trap '' TERM; echo ready; while :; do sleep 0.05; done\" {0}; exit",
        "setsid sh -c '(sh -c \"echo ready; while :; do sleep 0.05; done\" {0} &); exec sleep 600' & wait",
        "setsid -f sh -c 'while :; do sleep 0.05; done' {0}; echo ready; exec sleep 600",
    ];

    [Fact(DisplayName = "When lock is killed, a command with a cleared environment should end before the lock is granted again")]
    [Trait("Tier", "long")]
    public Task When_lock_is_killed_a_command_without_environment_should_be_gone() => Task.WhenAll(Cleared.Select(BeGoneAsync));

    private async Task BeGoneAsync(string script)
    {
        var mark = $"mark-{Guid.NewGuid():N}";
        using var holder = await StartClearedAsync(mark, script, Tool.ShortTtl);

        Tool.Signal(holder.Id, "KILL");
        var next = await _cluster.RunAsync("lock", NameFor(mark), "--",
            "sh", "-c", $"test -z \"$(grep -lz '^{mark}$' /proc/[0-9]*/cmdline 2>/dev/null)\"");

        Assert.True(next.ExitCode == 0, next.ToString());
    }

    [Fact(DisplayName = "When the lock is lost, a command with a cleared environment should be terminated with all its descendants")]
    public Task When_the_lock_is_lost_a_command_without_environment_should_be_ended() => Task.WhenAll(Cleared.Select(BeEndedAsync));

    private async Task BeEndedAsync(string script)
    {
        var mark = $"mark-{Guid.NewGuid():N}";
        using var holder = await StartClearedAsync(mark, script);

        await _cluster.ForceReleaseAsync(NameFor(mark));
        var ended = await Tool.EndAsync(holder);

        Assert.True(ended.ExitCode == 74, ended.ToString());
        AssertGone(mark);
    }

    [Fact(DisplayName = "A command's terminal settings should be preserved when lock resumes after Ctrl+Z")]
    public async Task What_a_command_has_set_at_its_terminal_should_stay()
    {
        var command = Path.Combine(_cluster.Folder, "editor");
        await File.WriteAllTextAsync(command,
            "stty -icanon -echo\nkill -CONT $(ps -o ppid= -p $PPID)\nsleep 1\nstty -a | grep -q -e '-icanon' && exit 3\n");

        using var terminal = Tool.Start("script",
            ["--quiet", "--return", "--command", $"{Tool.Executable} lock editor --wait 5m -- sh {command}", "/dev/null"],
                contacts: _cluster.Contacts);

        Assert.Equal(3, (await Tool.EndAsync(terminal)).ExitCode);
    }

    [Theory(DisplayName = "A signal that would terminate lock should be forwarded to its command")]
    [InlineData("USR1")]
    [InlineData("USR2")]
    [InlineData("ALRM")]
    public async Task A_signal_should_be_passed_on(string signal)
    {
        using var holder = _cluster.Start("lock", $"signal-{signal}", "--", "sh", "-c",
            $"trap 'exit 3' {signal}; echo ready; while :; do sleep 0.05; done");
        await holder.StandardOutput.ReadLineAsync().WaitAsync(Patience);

        Tool.Signal(holder.Id, signal);

        Assert.Equal(3, (await Tool.EndAsync(holder)).ExitCode);
    }

    [Theory(DisplayName = "Processes that a command starts during termination, or in a new session, should be terminated with it")]
    [InlineData("trap : TERM; echo ready; while :; do sh -c 'while :; do sleep 0.05; done' {0}; done")]
    [InlineData("setsid sh -c 'while :; do sleep 0.05; done' {0} & echo ready; wait")]
    [InlineData("(setsid sh -c 'while :; do sleep 0.05; done' {0} &); echo ready; exec sleep 600")]
    public async Task What_a_command_starts_should_be_ended_with_it(string script)
    {
        var mark = $"mark-{Guid.NewGuid():N}";
        var name = $"tree-{mark}";
        using var holder = _cluster.Start("lock", name, "--", "sh", "-c", script.Replace("{0}", mark, StringComparison.Ordinal));
        await holder.StandardOutput.ReadLineAsync().WaitAsync(Patience);

        await _cluster.ForceReleaseAsync(name);
        var ended = await Tool.EndAsync(holder);

        Assert.True(ended.ExitCode == 74, ended.ToString());
        AssertGone(mark);
    }

    [Fact(DisplayName = "A command should inherit ignored signals, as with nohup, and report its exit code even if SIGCHLD is ignored")]
    public async Task What_is_ignored_should_stay_ignored()
    {
        using var holder = Tool.Start("sh",
        [
            "-c", "trap '' HUP CHLD; exec \"$@\"", "sh", Tool.Executable, "lock", "ignoring", "--wait", "5m", "--",
            "sh", "-c", "echo runs; read line; exit 3",
        ], contacts: _cluster.Contacts);
        await holder.StandardOutput.ReadLineAsync().WaitAsync(Patience);

        Tool.Signal("HUP", [holder.Id, .. ChildrenOf(holder.Id), .. ChildrenOf(holder.Id).SelectMany(ChildrenOf)]);
        await holder.StandardInput.WriteLineAsync();

        Assert.Equal(3, (await Tool.EndAsync(holder)).ExitCode);
    }

    [Fact(DisplayName = "A command should end when nobody reads its pipe, as it does without lock")]
    public async Task A_command_should_end_when_nobody_reads_its_pipe()
    {
        var ended = await _cluster.RunAsync("lock", "pipe", "--", "sh", "-c",
            "while :; do echo y; done | head -1; grep SigIgn /proc/self/status");

        Assert.StartsWith("y\n", ended.Output, StringComparison.Ordinal);
        Assert.Equal(0UL, ulong.Parse(ended.Output.Trim()[^4..], NumberStyles.HexNumber, CultureInfo.InvariantCulture) & 0x1000);
    }

    // Not the marker itself, because `lock` has the name in its own command line.
    private static string NameFor(string mark) => $"cleared-{mark}";

    private async Task<Process> StartClearedAsync(string mark, string script, string ttl = "5m")
    {
        var holder = _cluster.Start("lock", NameFor(mark), "--ttl", ttl, "--", "env", "-i", "PATH=/usr/bin:/bin",
            "sh", "-c", script.Replace("{0}", mark, StringComparison.Ordinal), mark);
        Assert.Equal("ready", await holder.StandardOutput.ReadLineAsync().WaitAsync(Patience));
        return holder;
    }

    private static void AssertGone(string mark) =>
        Assert.DoesNotContain(Directory.EnumerateDirectories("/proc"),
            p => CommandLineOf(p).Contains($"\0{mark}\0", StringComparison.Ordinal));

    private static Task UntilGoneAsync(int process) => UntilAsync(() => !IsRunning(process));

    private static async Task UntilWordIsUnreadAsync(int guard)
    {
        await UntilAsync(() => FieldsOf(guard) is ["T", ..]);

        // The guard's second-to-last argument is the pipe from `lock`. `read -t 0` checks for input without consuming it.
        var orders = CommandLineOf($"/proc/{guard}").TrimEnd('\0').Split('\0')[^2];
        string[] look = ["-c", $"read -t 0 </proc/{guard}/fd/{orders}"];
        Ended? looked = null;
        await UntilAsync(async () => (looked = await Tool.EndAsync(Tool.Start("bash", look))).ExitCode == 0, () => $"{looked}");
    }

    private static bool IsRunning(int process) =>
        FieldsOf(process) is [var state, ..] && state != "Z";

    private static List<int> ChildrenOf(int parent) =>
    [
        .. Directory.EnumerateDirectories("/proc").Select(p => int.TryParse(Path.GetFileName(p), out var id) ? id : 0)
            .Where(id => id > 0 && FieldsOf(id) is [_, var its, ..] && its == $"{parent}"),
    ];

    private static bool IsCalledLikeTheTool(int process) =>
        File.ReadAllText($"/proc/{process}/comm").Trim() == Path.GetFileName(Tool.Executable)
        || CommandLineOf($"/proc/{process}").Contains(Path.GetFileName(Tool.Executable), StringComparison.Ordinal);

    /// <summary>The fields of /proc/PID/stat (state, parent and so on); empty if the process has ended.</summary>
    private static string[] FieldsOf(int process)
    {
        try
        {
            var stat = File.ReadAllText($"/proc/{process}/stat");
            return stat[(stat.LastIndexOf(')') + 2)..].Split(' ');
        }
        catch (IOException)
        {
            return [];
        }
    }

    private static string CommandLineOf(string process)
    {
        try
        {
            return File.ReadAllText(Path.Combine(process, "cmdline"));
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }
}
