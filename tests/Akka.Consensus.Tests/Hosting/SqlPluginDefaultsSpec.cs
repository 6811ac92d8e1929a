using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Hosting;
using Akka.Hosting;
using Akka.Persistence;
using Akka.Persistence.Sql;
using Akka.Persistence.Sql.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Hosting;

/// <summary>What we change in the application's plugins of Akka.Persistence.Sql.</summary>
public sealed class SqlPluginDefaultsSpec : TestBed
{
    private const string Journal = "akka.persistence.journal.sql";
    private const string Reset = "circuit-breaker.reset-timeout";

    private string Connection => SqliteDatabase();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_actor_that_returns_to_a_process_should_recover_all_its_events(bool hasHost)
    {
        var (first, second) = (await StartAsync(), await StartAsync());
        Assert.Equal(1, await CountAsync(first));
        Assert.Equal(2, await CountAsync(second));
        Assert.Equal(3, await CountAsync(first));

        Assert.Equal(4, await CountAsync(first));

        async Task<ActorSystem> StartAsync()
        {
            if (hasHost)
            {
                var host = TestHost.Create(akka => akka.WithConsensus().WithSqlPersistence(Connection, "SQLite.MS"));
                return (await StartHostAsync(host)).System();
            }

            var system = StartSystem("shop", ConfigurationFactory.ParseString($$"""
                {{Silent}}{{AbruptEnd}}
                akka.persistence.journal.plugin = {{Journal}}
                {{Journal}} { provider-name = SQLite.MS, connection-string = {{Quoted(Connection)}} }
                """).WithFallback(SqlPersistence.DefaultConfiguration));
            Consensus.Get(system);
            return system;
        }
    }

    [Theory]
    [InlineData("", "off", "5s", "5s")]
    [InlineData($"{Journal} {{ replay-filter.mode = repair-by-discard-old, {Reset} = 30s }}", "repair-by-discard-old", "30s", "5s")]
    [InlineData($"akka.persistence.journal-plugin-fallback {{ replay-filter.mode = fail, {Reset} = 9s }}", null, null, "5s")]
    [InlineData($"akka.persistence.snapshot-store-plugin-fallback.{Reset} = 9s", "off", "5s", null)]
    public void The_applications_settings_should_win(string own, string? filter, string? journal, string? snapshots)
    {
        var config = TestHost.ConfigurationOf(akka =>
            akka.WithConsensus().AddHocon(own, HoconAddMode.Append).WithSqlPersistence(Connection, "SQLite.MS"));

        Assert.Equal((filter, journal, snapshots), (config.GetString($"{Journal}.replay-filter.mode"),
            config.GetString($"{Journal}.{Reset}"), config.GetString($"akka.persistence.snapshot-store.sql.{Reset}")));
    }

    [Fact]
    public void Each_SQL_journal_should_lose_its_filter_and_no_other_journal()
    {
        var config = TestHost.ConfigurationOf(akka => akka.WithConsensus()
            .WithSqlPersistence(Connection, "SQLite.MS", pluginIdentifier: "orders").AddHocon($$"""
                shop.archive.class = "{{SqlPersistence.DefaultConfiguration.GetString($"{Journal}.class")}}"
                akka.persistence.journal.other.class = "Shop.Journal, Shop"
                """, HoconAddMode.Append));

        Assert.Equal(("off", "off"),
            (config.GetString("akka.persistence.journal.orders.replay-filter.mode"), config.GetString("shop.archive.replay-filter.mode")));
        Assert.False(config.HasPath("akka.persistence.journal.other.replay-filter"));
    }

    private static async Task<int> CountAsync(ActorSystem system)
    {
        var counter = system.ActorOf(Props.Create<Counter>());
        var count = await counter.Ask<int>("visit", Patience);
        await counter.GracefulStop(Patience);
        return count;
    }

    private sealed class Counter : ReceivePersistentActor
    {
        private int _count;

        public Counter()
        {
            Recover<string>(_ => _count++);
            Command<string>(visit => Persist(visit, _ => Sender.Tell(++_count)));
        }

        public override string PersistenceId => "counter";
    }
}
