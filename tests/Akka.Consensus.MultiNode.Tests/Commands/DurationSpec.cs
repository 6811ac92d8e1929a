using Akka.Consensus.Cli;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Commands;

/// <summary>Duration arguments of the tool.</summary>
public sealed class DurationSpec
{
    [Theory(DisplayName = "An invalid or out-of-range duration should be refused with the option's name")]
    [InlineData("--ttl 25h", "from 1s to 24h")]
    [InlineData("--ttl 10ms", "from 1s to 24h")]
    [InlineData("--wait 10000h", "from 0s to 576h")]
    [InlineData("--wait soon", "500ms, 30s, 2min, 1m30s or 00:00:10")]
    public void A_duration_out_of_range_should_be_refused(string option, string remedy)
    {
        var error = Assert.Single(CommandTree.Build().Parse($"lock x {option} -- true").Errors).Message;

        Assert.StartsWith(option, error, StringComparison.Ordinal);
        Assert.Contains(remedy, error, StringComparison.Ordinal);
    }
}
