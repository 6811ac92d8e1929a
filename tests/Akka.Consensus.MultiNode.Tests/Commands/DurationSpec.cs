using Akka.Consensus.Cli;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Commands;

/// <summary>Duration arguments of the tool.</summary>
public sealed class DurationSpec
{
    [Theory(DisplayName = "An invalid or out-of-range duration should be refused with the option's name")]
    [InlineData("lock x --ttl 25h -- true", "--ttl 25h: must be from 1s to 24h.")]
    [InlineData("lock x --ttl 10ms -- true", "--ttl 10ms: must be from 1s to 24h.")]
    [InlineData("lock x --wait 10000h -- true", "--wait 10000h: must be from 0s to 576h.")]
    [InlineData("lock x --wait soon -- true", "--wait soon: not a duration; write it like 500ms, 30s, 2min, 1m30s or 00:00:10.")]
    public void A_duration_out_of_range_should_be_refused(string arguments, string error) =>
        Assert.Equal(error, Assert.Single(CommandTree.Build().Parse(arguments).Errors).Message);
}
