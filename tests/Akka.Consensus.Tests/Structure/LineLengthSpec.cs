using Xunit;

namespace Akka.Consensus.Tests.Structure;

/// <summary>The line length of the source files.</summary>
public sealed class LineLengthSpec
{
    private static readonly string Root = Repository.Root;

    [Fact(DisplayName = "No line of C# should be longer than .editorconfig allows; dotnet format does not check that")]
    public void No_line_should_be_too_long()
    {
        var sources = Directory.EnumerateFiles(Root, "*.cs", SearchOption.AllDirectories).Select(f => Path.GetRelativePath(Root, f))
            .Where(f => f.Split(Path.DirectorySeparatorChar) is ["src" or "tests", .. var rest] && rest is not [_, "obj" or "bin", ..])
            .ToList();

        Assert.NotEmpty(sources);
        Assert.Empty(sources.SelectMany(f =>
            File.ReadLines(Path.Combine(Root, f)).Index().Where(l => l.Item.Length > 140).Select(l => $"{f}:{l.Index + 1}")));
    }
}
