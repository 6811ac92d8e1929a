using Akka.Consensus.Hosting;
using Akka.Consensus.Journal;
using Xunit;

namespace Akka.Consensus.Tests.Hosting;

/// <summary>A deployment that drops a voter's name turns that voter into a client.</summary>
public sealed class ForgottenNameSpec : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("akka-consensus-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task A_member_without_a_name_should_warn_if_its_data_directory_is_a_nodes()
    {
        var port = FreePorts.Take(1);
        NodeIdentity.Resolve("shop-0", _folder);

        await using var host = await LoggedHost.StartAsync(port, port,
            akka => akka.WithConsensus(new ConsensusOptions { DataDirectory = _folder }));

        await UntilAsync(() => host.Warnings.Any(w => w.Contains("has no name, so it does not vote", StringComparison.Ordinal)));
    }
}
