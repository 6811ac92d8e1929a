using System.Text.Json;
using Akka.Consensus.Tests.Postgres;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests;

/// <summary><c>akka-consensus demo transfer</c>: every protocol preserves the total balance while nodes are killed.</summary>
[Trait("Campaign", "yes")]
[Collection(Alone.Name)]
public sealed class TransferSpec(PostgresServer server) : IClassFixture<PostgresServer>
{
    [Theory(DisplayName = "Transfers should preserve the total while nodes are killed, and leave none partial or in doubt")]
    [InlineData("paxos-commit")]
    [InlineData("2pc")]
    [InlineData("3pc")]
    public async Task Money_should_keep_its_total(string protocol)
    {
        var ended = await Tool.RunAsync(["demo", "transfer", "--protocol", protocol, "--transfers", "100", "--kills", "1", "--json"]);

        AssertRight(ended);
    }

    [Fact(DisplayName = "Transfers between nodes and a PostgreSQL database should preserve the total while nodes are killed")]
    public async Task Money_in_a_database_should_keep_its_total()
    {
        var ended = await Tool.RunAsync(["demo", "transfer", "--transfers", "100", "--kills", "1", "--json", "--postgres",
            server.ConnectionTo(server.CreateDatabase())]);

        AssertRight(ended);
    }

    private static void AssertRight(Ended ended)
    {
        Assert.True(ended.ExitCode == 0, ended.ToString());
        Assert.True(JsonDocument.Parse(ended.Output).RootElement.GetProperty("right").GetBoolean());
    }
}
