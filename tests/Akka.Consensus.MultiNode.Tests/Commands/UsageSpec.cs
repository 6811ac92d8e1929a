using System.CommandLine.Invocation;
using Akka.Consensus.Cli;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Commands;

/// <summary>Command-line errors are reported before the cluster is contacted.</summary>
public sealed class UsageSpec
{
    [Theory(DisplayName = "An invalid command line should be refused with a message that names the problem")]
    [InlineData("command")]
    [InlineData("'no-such-command'", "no-such-command")]
    [InlineData("'--no-such-option'", "leader", "--no-such-option")]
    [InlineData("'NAME'", "lock")]
    [InlineData("'CMD'", "lock", "name")]
    [InlineData("--ttl soon", "lock", "name", "--ttl", "soon", "--", "true")]
    [InlineData("--permits and --shared", "lock", "x", "--shared", "--permits", "2", "--", "true")]
    [InlineData("--permits none", "lock", "x", "--permits", "none", "--", "true")]
    [InlineData("'NAME'", "release")]
    [InlineData("--token newest", "release", "x", "--force", "--token", "newest")]
    [InlineData("IDs of sessions", "sessions", "end")]
    [InlineData("sessions end newest", "sessions", "end", "newest")]
    [InlineData("sessions end 0", "sessions", "end", "0")]
    [InlineData("'NAME'", "history")]
    [InlineData("--last 0", "log", "--last", "0")]
    [InlineData("--after yesterday", "log", "--after", "yesterday")]
    [InlineData("'4'", "compare", "--copies", "4")]
    [InlineData("--seconds 1", "compare", "--seconds", "1")]
    [InlineData("--strategies raft", "compare", "--strategies", "paxos,raft")]
    public void A_command_line_that_cannot_be_understood_should_be_refused(string word, params string[] arguments)
    {
        var parsed = CommandTree.Build().Parse(arguments);

        Assert.IsType<ParseErrorAction>(parsed.Action);
        Assert.Contains(parsed.Errors, e => e.Message.Contains(word, StringComparison.Ordinal));
    }

    [Theory(DisplayName = "A usage error should give exit code 64 and a one-line error")]
    [InlineData("lock")]
    [InlineData("lock", "", "--", "dotnet")]
    [InlineData("release", "x", "--force", "--by", "")]
    [InlineData("sessions", "end", "1", "--by", "")]
    [InlineData("locks", "")]
    public async Task Wrong_usage_should_be_64(params string[] arguments)
    {
        var ended = await Tool.EndAsync(Tool.Start(arguments, contacts: "akka.tcp://consensus@127.0.0.1:1"));

        Assert.True(ended.ExitCode == 64, ended.ToString());
        Assert.Single(ended.Error.Trim().Split('\n'));
    }
}
