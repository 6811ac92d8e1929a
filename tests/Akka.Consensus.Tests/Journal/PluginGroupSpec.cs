using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Consensus.Journal;
using Akka.Consensus.Seats.Database;
using Xunit;

namespace Akka.Consensus.Tests.Journal;

/// <summary>Empty data directories beside the rows of a group whose only voter was <c>node-1</c>.</summary>
public sealed class PluginGroupSpec : TestBed, IClassFixture<StoppedPluginVoter>
{
    private const string Named =
        "name = pod, bootstrap-nodes = [pod], voters = 1, members = [], election-timeout = 150ms, heartbeat-interval = 50ms";
    private const string NamedId = "pod~0000000b";

    public PluginGroupSpec(StoppedPluginVoter stopped) => SqlitePluginSpec.Execute(stopped.Connection, $"VACUUM INTO '{DatabaseFile}'");

    private string DatabaseFile => Path.Combine(Folder, "application.db");

    private string Connection => $"Data Source={DatabaseFile};Pooling=false";

    private Config Plugins => ConfigurationFactory.ParseString("akka.coordinated-shutdown.run-by-actor-system-terminate = off")
        .WithFallback(PluginVoterSpec.Plugins("SQLite.MS", Connection));

    [Theory]
    [InlineData("SELECT 1")]
    [InlineData("DELETE FROM journal WHERE ordering > 1; UPDATE journal SET persistence_id = 'akka-consensus/default/#seats'")]
    public async Task A_node_should_bootstrap_no_second_group_and_say_why(string change)
    {
        SqlitePluginSpec.Execute(Connection, change);
        await using var voter = Voter(Named, NamedId);

        Cluster.Cluster.Get(voter.System).Join(Cluster.Cluster.Get(voter.System).SelfAddress);

        await UntilAsync(() => voter.Consensus.View.Waits?.Contains("database contains the journal", StringComparison.Ordinal) == true);
    }

    [Theory]
    [InlineData("DELETE FROM journal WHERE persistence_id LIKE 'akka-consensus/default/%'")]
    [InlineData("DELETE FROM journal WHERE persistence_id LIKE '%-proposer'")]
    [InlineData("UPDATE journal SET persistence_id = replace(persistence_id, 'default', 'default2')")]
    public async Task A_node_should_bootstrap_after_a_reset_or_an_unfinished_bootstrap_or_beside_another_group(string change)
    {
        SqlitePluginSpec.Execute(Connection, change);

        await using var voter = Voter(Named, NamedId);

        await voter.LockOnceAsync();
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("join = on", false)]
    [InlineData("members = [node-1, node-2]", false)]
    public async Task A_new_fixed_id_should_warn_if_it_forms_a_second_group(string settings, bool warns)
    {
        await using var voter = Voter(settings, "node-2");

        Assert.Equal(warns, JournalExtension.Get(voter.System).Store.Notice is not null);
    }

    [Fact]
    public void Seats_should_see_such_a_group_but_not_their_own()
    {
        var database = PluginDatabase.Of(Plugins.GetConfig("akka.persistence.journal.sql"), ActorSystemSetup.Empty);
        database.RequireUniqueIndex();
        Assert.True(PluginGroup.Exists(database, "default"));

        SqlitePluginSpec.Execute(Connection, "UPDATE journal SET persistence_id = replace(persistence_id, '/node-1/', '/#seat-0/')");

        Assert.False(PluginGroup.Exists(database, "default"));
    }

    private SoleVoter Voter(string settings, string id) =>
        new(Path.Combine(Folder, "voter"), $"journal.store = plugin, {settings}", id, Plugins);
}
