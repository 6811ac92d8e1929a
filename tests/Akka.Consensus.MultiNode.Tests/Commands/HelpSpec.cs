using System.CommandLine;
using System.Text.RegularExpressions;
using Akka.Consensus.Cli;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Commands;

/// <summary>The <c>--help</c> text of each command.</summary>
public sealed partial class HelpSpec
{
    public static TheoryData<string> Commands => [.. PathsOf(CommandTree.Build(), "").Where(p => p.Length > 0)];

    [Theory(DisplayName = "A command's help should have an example of that command, and all its examples should parse")]
    [MemberData(nameof(Commands))]
    public void Examples_should_have_one_of_the_command_and_be_understood(string command)
    {
        var examples = ExamplesIn(HelpTexts.For(command));

        Assert.Contains(examples, e => e.StartsWith(command, StringComparison.Ordinal));
        Assert.All(examples, e => Assert.Empty(CommandTree.Build().Parse(e).Errors));
    }

    [Fact(DisplayName = "The examples in the tool's help should parse")]
    public void Examples_of_the_tool_should_be_understood() =>
        Assert.All(ExamplesIn(HelpTexts.For("")), e => Assert.Empty(CommandTree.Build().Parse(e).Errors));

    [Fact]
    public void The_overview_should_list_every_command_in_a_group()
    {
        var overview = OutputOf("--help");

        Assert.All(["Run:", "Use:", "Inspect:", "Operate:", "Measure:"],
            title => Assert.Contains(title, overview.Split(Environment.NewLine)));
        Assert.All(CommandTree.Build().Subcommands.Where(c => !c.Hidden), c => Assert.Matches($@"\n  {c.Name} +\w", overview));
    }

    [Fact]
    public void The_version_should_name_the_release_and_the_format() =>
        Assert.Matches($@"^3\.0\.0(\.\d+)?(\+[0-9a-f]{{8}})? \(format {Core.Members.Versions.Current}\)", OutputOf("--version"));

    private static string OutputOf(string arguments)
    {
        using var output = new StringWriter();
        Assert.Equal(0, CommandTree.Build().Parse(arguments).Invoke(new InvocationConfiguration { Output = output }));
        return output.ToString();
    }

    /// <summary>The arguments of each example, without trailing shell syntax or description.</summary>
    private static List<string> ExamplesIn(string help) => [.. Example().Matches(help).Select(m => m.Groups["arguments"].Value.Trim())];

    private static IEnumerable<string> PathsOf(Command command, string path) =>
        command.Subcommands.Where(c => !c.Hidden).SelectMany(c => PathsOf(c, $"{path} {c.Name}".TrimStart())).Prepend(path);

    [GeneratedRegex(@"(?:^\s*| && )akka-consensus (?<arguments>(?:(?!  |\|| [<>] | && ).)+)", RegexOptions.Multiline)]
    private static partial Regex Example();
}
