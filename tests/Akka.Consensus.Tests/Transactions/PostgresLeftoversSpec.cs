using Akka.Consensus.Tests.Postgres;
using Akka.Consensus.Transactions;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>What a participant does with transactions that its other incarnations have prepared.</summary>
[Collection(PostgresSpecs.Name)]
[Trait("Tier", "gate")]
public sealed class PostgresLeftoversSpec(PostgresServer server, TransactionNode node) : IClassFixture<TransactionNode>
{
    [Fact(DisplayName = "A participant should prepare nothing until earlier attempts without a vote are rolled back")]
    public async Task A_participant_should_prepare_nothing_beside_an_earlier_attempt()
    {
        // Only a superuser may roll back what another user has prepared.
        await using var bank = new SqlBank(server, node, "Username=clerk");
        bank.Execute("CREATE ROLE clerk LOGIN; GRANT ALL ON SCHEMA public TO clerk; GRANT ALL ON accounts TO clerk");
        Prepare(bank, await bank.RunOnceAsync("twice"));
        var participant = bank.Start();

        var outcome = await node.Begin(new() { Id = "twice" }, (participant, new Move("ada", 1))).CommitAsync(TimeSpan.FromSeconds(3));
        bank.Execute("ALTER ROLE clerk SUPERUSER");

        Assert.IsNotType<Committed>(outcome);
        await UntilAsync(() => bank.CountPrepared == 0);
        Assert.Equal(new Committed(), await node.CommitAsync((participant, new Move("ada", 1))));
    }

    [Fact(DisplayName = "A participant should not roll back what a later incarnation has prepared")]
    public async Task A_participant_should_leave_a_later_incarnation_alone()
    {
        await using var bank = new SqlBank(server, node);
        var later = bank.Prepared.NameOf(new("later")).Replace(":0:", ":2:", StringComparison.Ordinal);
        Prepare(bank, later);

        Assert.Equal(new Committed(), await node.CommitAsync((bank.Start(), new Move("ada", 1))));

        bank.Execute($"COMMIT PREPARED '{later}'");
        Assert.Equal(2L, bank.Execute("SELECT count(*) FROM accounts"));
    }

    private static void Prepare(SqlBank bank, string name) =>
        bank.Execute($"BEGIN; INSERT INTO accounts VALUES ('bob', 1); PREPARE TRANSACTION '{name}'");
}
