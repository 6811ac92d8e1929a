using System.Text.Json;
using Akka.Consensus.Journal;
using Xunit;

namespace Akka.Consensus.Tests.Journal;

public sealed class UnexpandedVariableSpec : TestBed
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

    [Fact]
    public void A_node_should_not_create_a_folder_with_a_variable_but_use_one_that_exists()
    {
        var folder = Path.Combine(Folder, "$(POD_NAME)");
        Configuration.Config config = $"akka.consensus {{ name = shop-0, data-dir = {JsonSerializer.Serialize(folder)} }}";

        var refusal = Assert.Throws<ConsensusConfigurationException>(() => Consensus.Identify(config));

        Assert.Contains("contains $(POD_NAME), which was not expanded", refusal.Message, StringComparison.Ordinal);
        Assert.False(Directory.Exists(folder));

        Directory.CreateDirectory(folder);
        Consensus.Identify(config);

        Assert.True(NodeIdentity.ExistsIn(folder));
    }
}
