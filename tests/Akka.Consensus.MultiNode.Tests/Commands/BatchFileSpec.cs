using Akka.Consensus.Cli;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Commands;

/// <summary>The command line of a batch file on Windows. <c>.ci/wine</c> runs one.</summary>
public sealed class BatchFileSpec
{
    [Theory]
    [InlineData("--share=50%", "--share=50%")]
    [InlineData("", "\"\"")]
    [InlineData("a&b", "\"a&b\"")]
    [InlineData("a\"|b", "\"a\"\"|b\"")]
    [InlineData("my data\\", "\"my data\\\\\"")]
    public void Special_characters_should_stay_inside_quotation_marks(string argument, string passed) =>
        Assert.EndsWith($"/c \"\"job.cmd\" {passed}\"", BatchFile.CommandLine("job.cmd", [argument]), StringComparison.Ordinal);

    [Theory]
    [InlineData("%PATH%")]
    [InlineData("a\nb")]
    public void An_argument_that_cannot_be_protected_should_be_refused(string argument) =>
        Assert.Throws<CliException>(() => BatchFile.CommandLine("job.cmd", [argument]));
}
