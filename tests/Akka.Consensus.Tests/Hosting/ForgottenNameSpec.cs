using Akka.Consensus.Hosting;
using Akka.Consensus.Journal;
using Xunit;

namespace Akka.Consensus.Tests.Hosting;

/// <summary>A deployment that drops a voter's name turns that voter into a client.</summary>
public sealed class ForgottenNameSpec : TestBed
{
    [Fact]
    public async Task A_member_without_a_name_should_warn_if_its_data_directory_is_a_nodes()
    {
        NodeIdentity.Resolve("shop-0", Folder);

        var host = await StartMemberAsync(akka => akka.WithConsensus(new ConsensusOptions { DataDirectory = Folder }));

        await UntilAsync(() => host.Problems().Any(w => w.Contains("has no name, so it does not vote", StringComparison.Ordinal)));
    }
}
