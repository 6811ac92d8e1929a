using System.Text.Json;
using Akka.Consensus.Tests.Postgres;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Lab;

/// <summary><c>akka-consensus demo transfer</c>: every protocol preserves the total balance while nodes are killed.</summary>
[Trait("Tier", "gate")]
[Collection(Alone.Name)]
public sealed class TransferSpec(PostgresServer server) : IClassFixture<PostgresServer>
{
    [Theory(DisplayName = "Transfers should preserve the total while nodes are killed, and leave none partial or in doubt")]
    [Trait("Tier", "long")]
    [InlineData("2pc")]
    [InlineData("3pc")]
    public Task Money_should_keep_its_total(string protocol) => TransferAsync("--protocol", protocol);

    [Fact(DisplayName = "Transfers by Paxos Commit, the default, should preserve the total while nodes are killed")]
    public Task Money_should_keep_its_total_by_Paxos_Commit() => TransferAsync("--protocol", "paxos-commit");

    [Fact(DisplayName = "Transfers between nodes and a PostgreSQL database should preserve the total while nodes are killed")]
    [Trait("Tier", "long")]
    public Task Money_in_a_database_should_keep_its_total() => TransferAsync("--postgres", server.ConnectionTo(server.CreateDatabase()));

    private static async Task TransferAsync(params string[] options)
    {
        var ended = await Tool.RunLongAsync(["demo", "transfer", "--transfers", "100", "--kills", "1", "--json", .. options]);

        Assert.True(ended.ExitCode == 0, ended.ToString());
        Assert.True(JsonElement.Parse(ended.Output).GetProperty("right").GetBoolean());
    }
}
