using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using Akka.Consensus.Cli;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Commands;

/// <summary>
/// Names from applications, other processes or the command line must not inject terminal control sequences or forge output lines.
/// </summary>
[Trait("Tier", "gate")]
public sealed partial class TerminalSpec(SharedCluster shared) : IClassFixture<SharedCluster>
{
    // A line break, a colour, a bell, a bidi override, a bidi isolate, a one-character CSI, a right-to-left mark and a line separator.
    private const string Hostile = "evil\r\nforged: x\u001b[31m\u0007\u202e\u2066\u009b31m\u200f\u2028end";

    private readonly RealCluster _cluster = shared.Cluster;

    [Fact(DisplayName = "No command should print a hostile name unescaped, in text, JSON or errors")]
    [Trait("Tier", "long")]
    public async Task No_command_should_show_a_hostile_name_as_it_is()
    {
        await using var connection = ClusterConnection.Open(_cluster.Access);
        await using var held = await connection.Locks.Get(Hostile, new LockOptions { Value = Hostile }).AcquireAsync(Patience);
        var cases = Cases(Path.Combine(_cluster.Folder, "hostile")).ToLookup(c => c.Command, c => c.Arguments);

        Assert.Equal(PathsOf(CommandTree.Build(), "").Append(GuardCommand.Name).Order(), cases.Select(c => c.Key).Append("tail").Order());
        foreach (var arguments in cases.SelectMany(c => c))
        {
            // A call for an unknown map or transaction is repeated until its timeout, because the voters may be about to learn of it.
            AssertHarmless(arguments, await Tool.EndAsync(arguments is ["map" or "transactions", _, Hostile, ..]
                ? Tool.Start(arguments, contacts: _cluster.Contacts, timeout: "3s")
                : _cluster.Start(arguments)));
        }
    }

    [Fact(DisplayName = "tail should not print a hostile name unescaped")]
    public async Task Tail_should_not_show_a_hostile_name_as_it_is()
    {
        Assert.Equal(0, (await _cluster.RunAsync("lock", "ready", "--", "true")).ExitCode);
        foreach (string[] arguments in new string[][] { ["tail", "--name", Hostile + "tail"], ["tail", "--name", Hostile + "tail",
            "--json"] })
        {
            using var tail = _cluster.Start(arguments);
            var following = await tail.StandardError.ReadLineAsync().WaitAsync(Patience);
            await _cluster.RunAsync("lock", Hostile + "tail", "--", "true");
            var told = await tail.StandardOutput.ReadLineAsync().WaitAsync(Patience);
            Tool.Signal(tail.Id, "TERM");
            var ended = await Tool.EndAsync(tail);

            Assert.Contains("evil", told, StringComparison.Ordinal);
            AssertHarmless(arguments, new Ended(ended.ExitCode, $"{told}\n{ended.Output}", $"{following}\n{ended.Error}"));
        }
    }

    [Fact(DisplayName = "JSON output should preserve a hostile name exactly, using escapes")]
    public async Task Json_should_have_a_hostile_name_exactly()
    {
        await _cluster.RunAsync("decide", Hostile + "json", Hostile);

        var decided = JsonElement.Parse((await _cluster.RunAsync("decide", Hostile + "json", "--json")).Output);

        Assert.Equal((Hostile + "json", Hostile), (decided.GetProperty("name").GetString(), decided.GetProperty("value").GetString()));
    }

    [Fact(DisplayName = "A line break in a node's role should not start a new log line")]
    public async Task A_line_break_in_a_role_should_not_begin_a_line_of_the_log()
    {
        var folder = Directory.CreateTempSubdirectory("akka-consensus-test-").FullName;
        var port = FreePorts.Take(1);
        var config = Path.Combine(folder, "role.conf");
        await File.WriteAllTextAsync(config, $$"""
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{port}} }
            akka.cluster { seed-nodes = ["akka.tcp://consensus@127.0.0.1:{{port}}"], roles = ["a\nforged: x\u001b[31m"] }
            akka.consensus.members = ["node-1"]
            """);

        await using var node = LoggedProcess.StartNode("node-1", Path.Combine(folder, "node-1"), config);
        await node.SaidAsync("to [Up]");
        node.Signal("TERM");
        var code = await node.EndAsync();

        Assert.Contains(node.Lines, line => line.Contains("forged", StringComparison.Ordinal));
        AssertHarmless(["node"], new Ended(code, string.Join('\n', node.Lines), ""));
        Directory.Delete(folder, recursive: true);
    }

    // For every command, invocations that print a name from the arguments or from the cluster.
    private static IEnumerable<(string Command, string[] Arguments)> Cases(string folder) =>
    [
        ("node", ["node", "--id", Hostile, "--data", folder]),
        ("up", ["up", "--nodes", Hostile, "--data", folder]),
        ("demo", ["demo", Hostile]),
        ("demo transfer", ["demo", "transfer", "--protocol", Hostile]),
        ("lock", ["lock", Hostile, "--wait", "0s", "--", "true"]),
        ("lock", ["lock", "x", "--", Hostile]),
        ("cluster show", ["cluster", "show", "--contact", Hostile]),
        ("cluster show", ["cluster", "show"]),
        ("cluster members", ["cluster", "members", "--contact", Hostile]),
        ("cluster actors", ["cluster", "actors"]),
        ("cluster leave", ["cluster", "leave", Hostile]),
        ("cluster down", ["cluster", "down", Hostile, "--by", Hostile]),
        ("leader", ["leader", "--contact", Hostile]),
        ("witness", ["witness", Hostile, "--contact", Hostile]),
        ("leader transfer", ["leader", "transfer", Hostile]),
        ("node drain", ["node", "drain", Hostile]),
        ("members", ["members", "--contact", Hostile]),
        ("members add", ["members", "add", Hostile, "--dry-run"]),
        ("members promote", ["members", "promote", "a", "--contact", Hostile]),
        ("members remove", ["members", "remove", Hostile]),
        ("members replace", ["members", "replace", "a", "--with", "b", "--contact", Hostile]),
        ("backup", ["backup", $"{Hostile}/file"]),
        ("backup verify", ["backup", "verify", Hostile]),
        ("restore", ["restore", Hostile, "--id", "a", "--data", folder]),
        ("recover", ["recover", "--id", Hostile, "--data", folder]),
        ("health", ["health", "--contact", Hostile]),
        ("health", ["health"]),
        ("health", ["health", "--json"]),
        ("status", ["status"]),
        ("blockers", ["blockers"]),
        ("blockers", ["blockers", "--json"]),
        ("top", ["top"]),
        ("partitions", ["partitions"]),
        ("partitions", ["partitions", "--json"]),
        ("console", ["console", "--contact", Hostile]),
        ("state-machines", ["state-machines", "--contact", Hostile]),
        ("state-machines skip", ["state-machines", "skip", Hostile, "1"]),
        ("state-machines repair", ["state-machines", "repair", Hostile, "--from", Hostile]),
        ("state-machines retire", ["state-machines", "retire", Hostile]),
        ("locks", ["locks"]),
        ("locks", ["locks", "--json"]),
        ("locks", ["locks", "--all", "--prefix", Hostile]),
        ("locks", ["locks", Hostile]),
        ("locks", ["locks", Hostile, "--json"]),
        ("sessions", ["sessions", Hostile]),
        ("sessions", ["sessions"]),
        ("sessions end", ["sessions", "end", Hostile]),
        ("sessions end", ["sessions", "end", "987654321", "--by", Hostile]),
        ("sessions end", ["sessions", "end", "--client", Hostile]),
        ("log", ["log"]),
        ("log", ["log", "--json"]),
        ("history", ["history", Hostile]),
        ("history", ["history", Hostile, "--json"]),
        ("release", ["release", Hostile]),
        ("release", ["release", Hostile, "--force", "--token", "1"]),
        ("release", ["release", Hostile, "--force", "--by", Hostile]),
        ("release", ["release", Hostile, "--force", "--json", "--by", Hostile]),
        ("decide", ["decide", Hostile]),
        ("decide", ["decide", Hostile, Hostile, "--json"]), // without it, a pipe gets the exact value: see StoredValuesSpec
        ("decide", ["decide", Hostile, "--json"]),
        ("transactions", ["transactions", Hostile]),
        ("transactions", ["transactions"]),
        ("transactions resolve", ["transactions", "resolve", Hostile]),
        ("transactions resolve", ["transactions", "resolve", Hostile, "--abort"]),
        ("bank-node", ["bank-node", "--id", Hostile, "--data", folder]),
        ("map copies", ["map", "copies", "x", "--contact", Hostile]),
        ("map get", ["map", "get", Hostile, Hostile]),
        ("map put", ["map", "put", Hostile, Hostile, Hostile]),
        ("map remove", ["map", "remove", Hostile, Hostile]),
        ("map list", ["map", "list", Hostile, Hostile]),
        ("map watch", ["map", "watch", Hostile, Hostile]),
        ("map promote", ["map", "promote", "x", "y", Hostile]),
        ("map discarded", ["map", "discarded", "x", Hostile]),
        ("compare", ["compare", "--strategies", Hostile]),
        ("compare-node", ["compare-node", "--id", Hostile]),
        ("guard", ["guard", Hostile]),
        ("bench locks", ["bench", "locks", "--contact", Hostile]),
        ("bench capacity", ["bench", "capacity", "--locks", Hostile]),
        ("bench transactions", ["bench", "transactions", "--seconds", Hostile]),
    ];

    private static IEnumerable<string> PathsOf(Command command, string path) =>
    [
        .. command.Action is null ? Array.Empty<string>() : [path],
        .. command.Subcommands.SelectMany(sub => PathsOf(sub, $"{path} {sub.Name}".Trim())),
    ];

    private static void AssertHarmless(string[] arguments, Ended ended)
    {
        var (command, all) = (string.Join(' ', arguments.Where(a => !a.Contains(Hostile, StringComparison.Ordinal))),
            $"{ended.Output}\n{ended.Error}");
        var found = Commanding().Match(all);
        Assert.False(found.Success,
            string.Create(CultureInfo.InvariantCulture, $"{command} shows U+{(found.Success ? all[found.Index] : 0):X4}"));
        Assert.DoesNotContain(all.Split('\n'), line => line.StartsWith("forged", StringComparison.Ordinal));
    }

    [GeneratedRegex(@"[\p{Cc}\p{Cf}\p{Zl}\p{Zp}-[\n]]")]
    private static partial Regex Commanding();
}
