using System.Text.Json;
using Akka.Consensus.Journal;
using Xunit;

namespace Akka.Consensus.Tests.Journal;

public sealed class UnexpandedVariableSpec
{
    [Theory]
    [InlineData("${HOME}/x", 1)]
    [InlineData("/work/$HOME/x", 1)]
    [InlineData("/data/$(POD_NAME)", 1)]
    [InlineData(@"%LOCALAPPDATA%\x", 1)]
    [InlineData(@"\\host\d$\my%20own%20data", 0)]
    [InlineData("~/x", 0)]
    public void A_variable_in_a_folder_should_be_detected(string path, int warnings) => Assert.Equal(warnings,
        DataDirectoryPath.Warnings($"akka.consensus.data-dir = {JsonSerializer.Serialize(path)}", "data-dir").Count());
}
