using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Hosting;
using Akka.Consensus.Tests.Journal;
using Akka.Consensus.Tls;
using Akka.Hosting;
using Akka.Persistence.Sql.Hosting;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Seats;

/// <summary>Replicas that listen on all addresses, and have neither certificates nor secrets.</summary>
public sealed class DatabaseTrustSpec : SeatBed
{
    private const string Open = "akka.remote.dot-netty.tcp { hostname = 0.0.0.0, public-hostname = 127.0.0.1 }";
    private const string CountKeys = "SELECT count(*) FROM snapshot WHERE persistence_id LIKE '%#keys'";

    [Fact]
    public async Task Replicas_should_form_a_group_over_TLS_and_withdraw_their_keys()
    {
        Replica[] replicas = [await StartOpenAsync(), .. await Task.WhenAll(StartOpenAsync(), StartOpenAsync())];

        await replicas[0].UntilVotersAsync(3);
        long[] tokens = [await replicas[1].TokenAsync(), await replicas[2].TokenAsync()];

        Assert.True(tokens[0] < tokens[1]);
        Assert.All(replicas, replica => Assert.Equal("akka.ssl.tcp", AddressOf(replica).Protocol));
        Assert.DoesNotContain(replicas.SelectMany(replica => replica.Log), line => line.Contains("TLS", StringComparison.Ordinal));
        Assert.Equal(3L, Execute(CountKeys));
        await replicas[2].DisposeAsync();
        await UntilAsync(() => Execute(CountKeys) is 2L);
    }

    [Theory]
    [InlineData("has written its entry", true)]
    [InlineData("has no entry", false)]
    [InlineData("has an entry from before the replica's start", false)]
    [InlineData("has written its entry into a dump", false)]
    [InlineData("may only read", false)]
    [InlineData("has written its entry for another group", false)]
    public async Task A_replica_should_read_the_first_message_only_of_a_writer_of_its_database(string visitor, bool isAdmitted)
    {
        var stranger = new Visitor();
        if (visitor == "has an entry from before the replica's start")
            stranger.Publish(Connection);
        var replica = await StartOpenAsync();
        await UntilAsync(() => Execute(CountKeys) is long count && count == (stranger.HasPublished ? 2 : 1));
        await UntilAsync(async () => await new Visitor().Publish(Connection).Knock(AddressOf(replica)).Announced is not null);

        if (visitor == "has written its entry")
            stranger.Publish(Connection);
        else if (visitor == "has written its entry into a dump")
            stranger.Publish(Dump());
        else if (visitor == "may only read")
            stranger.Publish(Connection, mayWrite: false);
        else if (visitor == "has written its entry for another group")
            stranger.Publish(Connection, group: "other");

        // Akka.Remote answers a peer's first message with its own address.
        Assert.Equal(isAdmitted ? AddressOf(replica) : null, await stranger.Knock(AddressOf(replica)).Announced.WaitAsync(Patience));
        if (!isAdmitted)
            await UntilAsync(() => replica.Log.Any(line => line.Contains(visitor.Contains("before", StringComparison.Ordinal)
                ? "was not confirmed" : "has no key in this database", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task An_expired_key_should_lose_its_entry_and_its_connection()
    {
        var replica = await StartOpenAsync("seats.takeover-wait = 30s");
        await UntilAsync(async () => await new Visitor().Publish(Connection).Knock(AddressOf(replica)).Announced is not null);
        var visitor = new Visitor(lifetime: TimeSpan.FromSeconds(1)).Publish(Connection);
        var connection = visitor.Knock(AddressOf(replica));
        Assert.NotNull(await connection.Announced.WaitAsync(Patience));

        // Each stranger causes a read, so the replica need not wait for its regular one.
        await UntilAsync(async () =>
        {
            connection.Tick();
            return await new Visitor().Knock(AddressOf(replica)).Announced is null && !visitor.HasEntry(Connection);
        });

        // Without heartbeats, Akka would close it too.
        await UntilAsync(() =>
        {
            connection.Tick();
            return connection.EndedAt is not null;
        });
        Assert.Equal("The peer closed the connection.", connection.Problem);
        Assert.Null(await visitor.Knock(AddressOf(replica)).Announced.WaitAsync(Patience));
    }

    [Fact]
    public async Task While_the_database_is_away_only_a_known_process_should_connect()
    {
        var replica = await StartOpenAsync();
        var known = new Visitor();
        await UntilAsync(async () => await known.Publish(Connection).Knock(AddressOf(replica)).Announced is not null);

        Faults.IsAway = true;
        var newcomer = new Visitor().Publish(Connection);

        Assert.Null(await newcomer.Knock(AddressOf(replica)).Announced.WaitAsync(Patience));
        Assert.NotNull(await known.Knock(AddressOf(replica)).Announced.WaitAsync(Patience));
        await UntilAsync(() => replica.Log.Any(line => line.Contains("its key cannot be checked", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_client_should_find_the_voters_and_their_successors_without_a_seat(bool haveKeys)
    {
        var client = await StartClientAsync(Connection);
        var first = haveKeys ? await StartOpenAsync() : await StartAsync();
        var locks = ReplicatedLocks.Get(client.System());
        await using (await locks.Get("a").AcquireAsync(Patience))
            Assert.Null(await first.Locks.Get("a").TryAcquireAsync(TimeSpan.Zero));

        await first.DisposeAsync();
        var second = haveKeys ? await StartOpenAsync() : await StartAsync();
        await using var held = await locks.Get("a").AcquireAsync(Patience);

        Assert.False(((ExtendedActorSystem)client.System()).Provider.DefaultAddress.HasGlobalScope);
        Assert.Single(second.Keeper.Read(holder => holder.View.Table.Seats));
        Assert.Equal(haveKeys ? 2L : 0L, Execute(CountKeys));
        await client.StopAsync();
    }

    [Fact]
    public async Task A_client_of_a_copy_should_not_contact_the_replicas_of_the_original()
    {
        var original = await StartAsync();
        await UntilIdleAsync(original);

        var client = await StartClientAsync(Dump(), "client.request-timeout = 2s");
        var locks = ReplicatedLocks.Get(client.System());

        await Assert.ThrowsAsync<ConsensusUnavailableException>(() => locks.GetStatusAsync());
        await client.Log().FirstAsync<Event.Warning>("do not respond in the database");
    }

    [Fact]
    public async Task A_client_with_only_contact_points_should_need_no_remoting()
    {
        var voter = await StartAsync();

        var client = await StartHostAsync(TestHost.Create(akka => akka.AddHocon(Silent + LongTimeouts, HoconAddMode.Prepend)
            .WithConsensus(new ConsensusOptions { ContactPoints = [$"{AddressOf(voter)}"] })));

        await using var held = await ReplicatedLocks.Get(client.System()).Get("a").AcquireAsync(Patience);
        Assert.Null(await voter.Locks.Get("a").TryAcquireAsync(TimeSpan.Zero));
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("akka.consensus.group-key = x, akka.consensus.operator-secret = y", true)]
    [InlineData("akka.consensus.allow-plaintext = on", false)]
    [InlineData("akka.consensus.tls.certificate = a.pem", false)]
    [InlineData("akka.remote.dot-netty.tcp.enable-ssl = on", false)]
    [InlineData("akka.remote.dot-netty.tcp.hostname = localhost", false)]
    [InlineData("akka.remote.dot-netty.tcp.transport-class = \"Own.Transport, Own\"", false)]
    [InlineData("akka.remote.enabled-transports = [akka.remote.dot-netty.tcp, second]", false)]
    [InlineData("akka.consensus.in-database = off", false)]
    public void An_explicit_choice_should_take_precedence(string settings, bool applies) => Assert.Equal(applies,
        DatabaseTrust.Applies(ConfigurationFactory.ParseString($"akka.consensus.in-database = on\n{settings}")));

    [Theory]
    [InlineData("akka.cluster.seed-nodes = [\"akka.tcp://shop@old:4053\"]")]
    [InlineData("akka.management.cluster.bootstrap.contact-point-discovery.discovery-method = kubernetes-api")]
    public async Task A_replica_that_may_have_to_join_a_cluster_without_keys_should_be_refused_before_it_takes_a_seat(string joining)
    {
        var refusal = await Assert.ThrowsAsync<ConsensusConfigurationException>(() => StartAsync(hocon: $"{Open}\n{joining}"));

        Assert.Contains("allow-plaintext", refusal.Message, StringComparison.Ordinal);
        Assert.Null(Execute("SELECT 1 FROM sqlite_master"));
    }

    [Fact]
    public async Task An_ActorSystem_without_a_host_should_get_its_key_from_Identify()
    {
        var replica = await StartOpenAsync();
        await UntilIdleAsync(replica);
        var config = BaseConfig($"{Silent}{LongTimeouts}\n{Open}\nakka.consensus {{ in-database = on, data-dir = {Quoted(Folder)} }}")
            .WithFallback(SqlPlugins.For(Provider, Connection));

        var system = StartSystem("shop", await Task.Run(() => Consensus.Identify(config)));
        await using var held = await ReplicatedLocks.Get(system).Get("a").AcquireAsync(Patience);

        Assert.Null(await replica.Locks.Get("a").TryAcquireAsync(TimeSpan.Zero));
    }

    private static Address AddressOf(Replica replica) => ((ExtendedActorSystem)replica.System).Provider.DefaultAddress;

    private Task<Replica> StartOpenAsync(string settings = "") => StartAsync(settings, hocon: Open);

    private Task<IHost> StartClientAsync(string connection, string settings = "client.request-timeout = 1m") =>
        StartHostAsync(TestHost.Create(akka => akka.WithSqlPersistence(connection, Provider)
            .AddHocon($"{Silent}{LongTimeouts}\nakka.loglevel = WARNING\nakka.consensus {{ {settings} }}", HoconAddMode.Prepend)
            .WithConsensus(new ConsensusOptions { InDatabase = true, ClientOnly = true })));

    private string Dump()
    {
        var path = Path.Combine(Folder, "dump.db");
        Execute($"VACUUM INTO '{path}'");
        return $"Data Source={path};Pooling=false";
    }

    /// <summary>A process with a key that trusts every peer, so that only the replica can refuse.</summary>
    private sealed class Visitor : TlsHandshake
    {
        private readonly ProcessKey _key = new();
        private readonly KeyRing _ring;
        private long _number;

        public Visitor(TimeSpan? lifetime = null) => _ring =
            new KeyRing(_key.Fingerprint, Random.Shared.NextInt64(), isClient: true, new((lifetime ?? TimeSpan.FromHours(1)) / 2, 0));

        public bool HasPublished => _number != 0;

        public Visitor Publish(string connection, string group = "default", bool mayWrite = true)
        {
            var renew = (RenewKey)_ring.Refresh().First();
            using var database = new SeatStatements(SqlPlugins.For(Provider, connection), group);
            if (mayWrite)
                _number = database.Run(renew).Entry.Number;
            else
                Assert.NotEmpty(database.Snapshots.Read(KeyRing.Stream, 1, long.MaxValue));
            return this;
        }

        public bool HasEntry(string connection) =>
            SqliteStatement.Execute(connection, $"SELECT 1 FROM snapshot WHERE sequence_number = {_number}") is not null;

        public Association Knock(Address replica)
        {
            var association = new Association(replica, this, post: _ => { });
            association.Start();
            return association;
        }

        protected override SslStreamCertificateContext GetOwn() => _key.Context;

        protected override string? WhyRefused(X509Certificate2 certificate, X509Certificate2Collection sent, string? host) => null;
    }
}
