using System.Text.RegularExpressions;
using Xunit;

namespace Akka.Consensus.Tests.Docs;

/// <summary>An operator who searches the manual for a log line finds it.</summary>
public sealed partial class TroubleshootingSpec
{
    [Fact]
    public void Each_log_line_in_a_table_should_be_a_text_of_the_source()
    {
        var code = Directory.EnumerateFiles(Path.Combine(Repository.Root, "src"), "*.cs", SearchOption.AllDirectories)
            .SelectMany(File.ReadLines).Where(line => !line.TrimStart().StartsWith("//", StringComparison.Ordinal));
        var source = Concatenation().Replace(string.Join('\n', code), "");

        var quoted = FirstCell().Matches(DocsSpec.Page("docs/operations/troubleshooting.md")).Select(m => m.Groups[1].Value).ToList();

        Assert.NotEmpty(quoted);
        Assert.All(quoted, line => Assert.True(source.Contains(line, StringComparison.Ordinal), line));
    }

    [GeneratedRegex("\"\\s+\\+ \\$?\"")]
    private static partial Regex Concatenation();

    [GeneratedRegex(@"^\| `([^`]+)` \|", RegexOptions.Multiline)]
    private static partial Regex FirstCell();
}
