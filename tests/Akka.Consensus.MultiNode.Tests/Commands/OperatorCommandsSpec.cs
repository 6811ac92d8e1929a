using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using Akka.Consensus.Cli;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Commands;

/// <summary>Operator commands: holders, waiters, history and revocation.</summary>
[Trait("Tier", "gate")]
public sealed class OperatorCommandsSpec(SharedCluster shared) : IClassFixture<SharedCluster>
{
    private const string UntilTold = "echo $AKKA_CONSENSUS_TOKEN; read line";

    private readonly RealCluster _cluster = shared.Cluster;

    [Fact(DisplayName = "locks should show the holder and the waiters in order, with their clients and the hold time")]
    public async Task A_lock_should_be_shown_with_holder_and_waiters()
    {
        using var holder = _cluster.Start("lock", "shown-in-line", "--", "sh", "-c", UntilTold);
        var token = await holder.StandardOutput.ReadLineAsync();
        using var first = _cluster.Start("lock", "shown-in-line", "--", "true");
        await UntilWaitingAsync("shown-in-line", 1);
        using var second = _cluster.Start("lock", "shown-in-line", "--", "true");
        var shown = await UntilWaitingAsync("shown-in-line", 2);
        var table = await _cluster.RunAsync("locks", "shown-in-line");
        var all = await _cluster.RunAsync("locks");
        var sessions = await _cluster.RunAsync("sessions", "--json");

        var held = Assert.Single(shown.GetProperty("heldBy").EnumerateArray());
        Assert.Equal(token, held.GetProperty("token").GetString());
        Assert.Contains(ClientOf(holder), held.GetProperty("client").GetString(), StringComparison.Ordinal);
        Assert.True(held.GetProperty("seconds").GetDouble() > 0);
        var waiters = shown.GetProperty("waiters").EnumerateArray().Select(w => w.GetProperty("client").GetString()!).ToList();
        Assert.Contains(ClientOf(first), waiters[0], StringComparison.Ordinal);
        Assert.Contains(ClientOf(second), waiters[1], StringComparison.Ordinal);
        Assert.Equal(["STATE", "holds", "waits-1", "waits-2", "Count:"], table.Output.Trim().Split('\n').Select(l => l.Split(' ')[0]));
        Assert.Contains("Count: 1 holders, 2 waiting", table.Output, StringComparison.Ordinal);
        Assert.Contains("exclusive", all.Output.Split('\n').Single(l => l.StartsWith("shown-in-line ", StringComparison.Ordinal)),
            StringComparison.Ordinal);
        Assert.Contains(ClientOf(second), sessions.Output, StringComparison.Ordinal);

        await EndAsync(holder, first, second);
    }

    [Fact]
    public async Task A_lock_that_its_owner_holds_twice_should_be_taken_away_without_ending_its_delay()
    {
        var twice = _cluster.Locks.Get("twice", new LockOptions { Owner = new LockOwner(), Delay = TimeSpan.FromHours(1) });
        await using var outer = await twice.AcquireAsync(Patience);
        await using var inner = await twice.AcquireAsync(Patience);

        var taken = await _cluster.RunAsync("release", "twice", "--force");

        Assert.Contains("lock delay", taken.Error, StringComparison.Ordinal);
        var again = await _cluster.RunAsync("release", "twice", "--force");
        Assert.Equal((1, true), (again.ExitCode, again.Error.Contains("--end-delay", StringComparison.Ordinal)));
        Assert.NotEmpty((await _cluster.Locks.DescribeAsync("twice", Patience)).KeptBack);

        Assert.Equal(0, (await _cluster.RunAsync("release", "twice", "--force", "--end-delay")).ExitCode);
        Assert.Empty((await _cluster.Locks.DescribeAsync("twice", Patience)).KeptBack);
        Assert.Equal(1, (await _cluster.RunAsync("release", "twice", "--force", "--end-delay")).ExitCode);
    }

    [Fact]
    public async Task Tail_should_not_overwrite_what_else_goes_to_its_file()
    {
        var file = Path.Combine(_cluster.Folder, "tail.txt");
        using var tail = Tool.Start("env",
            [Tool.LongTimeout, "sh", "-c", "exec \"$0\" tail --name in-a-file > \"$1\" 2>&1", Tool.Executable, file],
            contacts: _cluster.Contacts);
        using var patience = new CancellationTokenSource(Patience);
        while (!File.Exists(file) || !File.ReadAllText(file).Contains("granted", StringComparison.Ordinal))
        {
            patience.Token.ThrowIfCancellationRequested();
            await _cluster.GrantAsync("in-a-file");
        }

        Tool.Signal(tail.Id, "TERM");
        await Tool.EndAsync(tail);

        Assert.Contains("following", File.ReadAllText(file), StringComparison.Ordinal);
    }

    [Fact(DisplayName = "A revoked lock should end its holder's command with exit code 74, and the history should name the operator")]
    public async Task A_lock_that_is_taken_away_should_end_its_holder()
    {
        using var holder = _cluster.Start("lock", "taken", "--", "sh", "-c",
            "trap 'echo ended; exit 0' TERM; echo $AKKA_CONSENSUS_TOKEN; while :; do sleep 0.05; done");
        var token = await holder.StandardOutput.ReadLineAsync();

        var meant = await _cluster.RunAsync("release", "taken");
        var wrong = await _cluster.RunAsync("release", "taken", "--force", "--token", "1");
        var taken = await _cluster.RunAsync("release", "taken", "--force", "--by", "on-call");
        var ended = await Tool.EndAsync(holder);
        var again = await _cluster.RunAsync("release", "taken", "--force");
        var history = Events(await _cluster.RunAsync("history", "taken", "--json"));
        var table = await _cluster.RunAsync("history", "taken");

        Assert.Equal((64, 1, 0, 1), (meant.ExitCode, wrong.ExitCode, taken.ExitCode, again.ExitCode));
        Assert.Contains("--force", meant.Error, StringComparison.Ordinal);
        Assert.Contains("is not held", again.Error, StringComparison.Ordinal);
        Assert.Contains(token!, taken.Output, StringComparison.Ordinal);
        Assert.Contains("Count: 1 taken", taken.Output, StringComparison.Ordinal);
        Assert.Equal((74, "ended"), (ended.ExitCode, ended.Output.Trim()));
        Assert.Contains("on-call", ended.Error, StringComparison.Ordinal);
        Assert.Equal(["granted", "revoked"], history.Select(e => e.GetProperty("event").GetString()));
        Assert.Equal("on-call", history[^1].GetProperty("text").GetString());
        Assert.All(history, e => Assert.Equal(token, e.GetProperty("token").GetString()));
        Assert.All(history, e => Assert.NotNull(e.GetProperty("client").GetString()));
        Assert.Contains("by on-call", table.Output, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "sessions end should end the command with 74, free its locks at once, be logged, and fail for an unknown id")]
    public async Task A_session_that_is_ended_should_end_its_command()
    {
        using var holder = _cluster.Start("lock", "of-ended", "--ttl", "10m", "--", "sh", "-c",
            "trap 'echo ended; exit 0' TERM; echo $AKKA_CONSENSUS_TOKEN; while :; do sleep 0.05; done");
        await holder.StandardOutput.ReadLineAsync();
        var session = Parsed(await _cluster.RunAsync("locks", "of-ended", "--json")).GetProperty("locks")[0].GetProperty("session")
            .GetRawText();

        var unknown = await _cluster.RunAsync("sessions", "end", "987654321");
        var ended = await _cluster.RunAsync("sessions", "end", session, "--by", "on-call", "--json");
        var end = await Tool.EndAsync(holder);
        var next = await _cluster.RunAsync("lock", "of-ended", "--", "true");
        var again = await _cluster.RunAsync("sessions", "end", session);
        var sessions = Parsed(await _cluster.RunAsync("sessions", "--json"));
        var log = Events(await _cluster.RunAsync("log", "--after", session, "--json"));
        var table = await _cluster.RunAsync("log", "--after", session);
        var help = await _cluster.RunAsync("sessions", "end", "--help");

        Assert.Equal((1, 0, 0, 1), (unknown.ExitCode, ended.ExitCode, next.ExitCode, again.ExitCode));
        Assert.Contains("sessions end 987654321", unknown.Error, StringComparison.Ordinal);
        Assert.Equal("on-call", Parsed(ended).GetProperty("by").GetString());
        Assert.Equal(session, Parsed(ended).GetProperty("ended")[0].GetProperty("session").GetRawText());
        Assert.Equal((74, "ended"), (end.ExitCode, end.Output.Trim()));
        Assert.Contains("on-call", end.Error, StringComparison.Ordinal);
        Assert.DoesNotContain(sessions.GetProperty("sessions").EnumerateArray(), s => s.GetProperty("session").GetRawText() == session);
        Assert.Contains(log, e => e.GetProperty("event").GetString() == "ended" && e.GetProperty("text").GetString() == "on-call");
        Assert.Contains("by on-call", table.Output, StringComparison.Ordinal);
        Assert.Contains("Exit codes: 0", help.Output, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "sessions end --client should end exactly the sessions whose client name contains the text")]
    public async Task All_sessions_of_a_client_should_be_ended_by_a_part_of_its_name()
    {
        const int Sessions = 40;

        // Other specs have sessions of this process in the shared cluster.
        await using var cluster = await RealCluster.StartNodesAsync(nodes: 1);
        using var other = cluster.Start("lock", "of-another", "--", "sh", "-c", UntilTold);
        await other.StandardOutput.ReadLineAsync();
        await using var connection = ClusterConnection.Open(cluster.Access);
        await Task.WhenAll(connection.OpenSessions(Sessions).Select((l, i) => l.Get($"of-many/{i}").AcquireAsync(Patience)));

        var none = await cluster.RunAsync("sessions", "end", "--client", "nobody is called so");
        var both = await cluster.RunAsync("sessions", "end", "7", "--client", "x");
        var ended = await cluster.RunAsync("sessions", "end", "--client", $"/{Environment.ProcessId}#", "--json");

        Assert.Equal((1, 64), (none.ExitCode, both.ExitCode));
        Assert.Equal(Sessions, Parsed(ended).GetProperty("count").GetInt32());
        await EndAsync(other);
    }

    [Fact(DisplayName = "A shared lock should have several holders, refuse an exclusive request, and be revoked from all holders")]
    public async Task A_shared_lock_should_be_held_by_several()
    {
        using var one = _cluster.Start("lock", "shared", "--shared", "--", "sh", "-c", "echo $AKKA_CONSENSUS_TOKEN; exec sleep 600");
        using var two = _cluster.Start("lock", "shared", "--shared", "--", "sh", "-c", "echo $AKKA_CONSENSUS_TOKEN; exec sleep 600");
        var tokens = new[] { await one.StandardOutput.ReadLineAsync(), await two.StandardOutput.ReadLineAsync() };

        var all = await _cluster.RunAsync("lock", "shared", "--wait", "0s", "--", "true");
        var taken = await _cluster.RunAsync("release", "shared", "--force", "--json");

        Assert.Equal(73, all.ExitCode);
        Assert.Equal(tokens.Order(), JsonElement.Parse(taken.Output).GetProperty("taken").EnumerateArray()
            .Select(t => t.GetProperty("token").GetString()).Order());
        Assert.Equal((74, 74), ((await Tool.EndAsync(one)).ExitCode, (await Tool.EndAsync(two)).ExitCode));
    }

    [Fact(DisplayName = "A semaphore should admit as many holders as it has permits, and refuse a different permit count")]
    public async Task A_semaphore_should_be_held_by_as_many_as_it_has_permits()
    {
        using var one = _cluster.Start("lock", "pool", "--permits", "2", "--", "sh", "-c", UntilTold);
        using var two = _cluster.Start("lock", "pool", "--permits", "2", "--", "sh", "-c", UntilTold);
        await one.StandardOutput.ReadLineAsync();
        var token = await two.StandardOutput.ReadLineAsync();

        var third = await _cluster.RunAsync("lock", "pool", "--permits", "2", "--wait", "0s", "--", "true");
        var another = await _cluster.RunAsync("lock", "pool", "--permits", "3", "--", "true");
        var taken = await _cluster.RunAsync("release", "pool", "--force", "--token", token!);

        Assert.Equal((73, 73, 0), (third.ExitCode, another.ExitCode, taken.ExitCode));
        Assert.Contains("Count: 1 taken", taken.Output, StringComparison.Ordinal);
        Assert.Equal(74, (await Tool.EndAsync(two)).ExitCode);
        await EndAsync(one);
    }

    [Fact(DisplayName = "log should show the latest events in order, and continue after an index")]
    public async Task The_log_should_tell_what_happened_last()
    {
        Assert.Equal(0, (await _cluster.RunAsync("lock", "logged", "--", "true")).ExitCode);

        var log = Events(await _cluster.RunAsync("log", "--last", "1000", "--json"));
        var granted = log.Single(e => e.GetProperty("event").GetString() == "granted" && e.GetProperty("name").GetString() == "logged");
        var index = granted.GetProperty("index").GetInt64();
        var later = Events(await _cluster.RunAsync("log", "--after", index.ToString(CultureInfo.InvariantCulture), "--json"));
        var last = Events(await _cluster.RunAsync("log", "--last", "1", "--json"));

        var indexes = log.Select(e => e.GetProperty("index").GetInt64()).ToList();
        Assert.Equal(indexes.Order(), indexes);
        Assert.Equal(granted.GetProperty("session").GetInt64(),
            later.First(e => e.GetProperty("event").GetString() == "released" && e.GetProperty("name").GetString() == "logged")
                .GetProperty("session").GetInt64());
        Assert.All(later, e => Assert.True(e.GetProperty("index").GetInt64() > index));
        Assert.Single(last);
    }

    [Fact(DisplayName = "tail should report a grant as it happens, and exit with 0 on Ctrl+C")]
    public async Task A_grant_should_be_told_as_it_happens()
    {
        // Background processes of a shell ignore Ctrl+C. Restore the default, as in a terminal.
        using var tail = Tool.Start("env",
            ["--default-signal=INT", Tool.LongTimeout, Tool.Executable, "tail", "--name", "followed", "--json"],
            contacts: _cluster.Contacts);
        Assert.Contains("following", await tail.StandardError.ReadLineAsync().WaitAsync(Patience), StringComparison.Ordinal);

        var locked = await _cluster.RunAsync("lock", "followed", "--", "sh", "-c", "echo $AKKA_CONSENSUS_TOKEN");
        var told = JsonElement.Parse((await tail.StandardOutput.ReadLineAsync().WaitAsync(Patience))!);
        Tool.Signal(tail.Id, "INT");
        var ended = await Tool.EndAsync(tail);

        Assert.Equal("granted", told.GetProperty("event").GetString());
        Assert.Equal(locked.Output.Trim(), told.GetProperty("token").GetString());
        Assert.NotNull(told.GetProperty("client").GetString());
        Assert.True(ended.ExitCode == 0, ended.ToString());
    }

    private static JsonElement Parsed(Ended ended)
    {
        Assert.True(ended.ExitCode == 0, ended.ToString());
        return JsonElement.Parse(ended.Output);
    }

    private static string ClientOf(Process process) => string.Create(CultureInfo.InvariantCulture, $"/{process.Id}#");

    private static List<JsonElement> Events(Ended ended)
    {
        Assert.True(ended.ExitCode == 0, ended.ToString());
        var root = JsonElement.Parse(ended.Output);
        var events = root.GetProperty("events").EnumerateArray().ToList();
        Assert.Equal(events.Count, root.GetProperty("count").GetInt32());
        return events;
    }

    private async Task<JsonElement> UntilWaitingAsync(string name, int count)
    {
        JsonElement shown = default;
        await UntilAsync(async () =>
        {
            shown = Parsed(await _cluster.RunAsync("locks", name, "--json")).GetProperty("locks")[0];
            return shown.GetProperty("waiting").GetInt32() == count;
        });
        return shown;
    }

    private static async Task EndAsync(Process holder, params Process[] followers)
    {
        await holder.StandardInput.WriteLineAsync();
        foreach (var process in followers.Prepend(holder))
            Assert.Equal(0, (await Tool.EndAsync(process)).ExitCode);
    }
}
