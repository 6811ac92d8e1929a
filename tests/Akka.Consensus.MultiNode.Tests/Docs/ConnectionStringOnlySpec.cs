using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Consensus.Cli;
using Akka.Consensus.Hosting;
using Akka.Consensus.Locks;
using Akka.Consensus.Replication;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Consensus.MultiNode.Tests.Docs;

/// <summary>Replicas, a second service and the CLI that share nothing but a connection string. <c>.ci/hosts</c> has real hosts.</summary>
[Trait("Tier", "gate")]
[SuppressMessage("Design", "CA1001", Justification = "xunit calls DisposeAsync.")]
public sealed class ConnectionStringOnlySpec(ITestOutputHelper output) : IAsyncLifetime
{
    // The library does not take this name for loopback, so the replica listens on all addresses, with keys.
    private const string WithKeys = $"{Replicas.Section}:Host=replica.localhost";

    private readonly Replicas _replicas = new(output);

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _replicas.StopAsync();

    [Theory]
    [InlineData(WithKeys)]
    [InlineData($"{Replicas.Section}:Host=127.0.0.1")]
    public async Task The_CLI_should_need_only_the_connection_string(string host)
    {
        var replica = await StartAsync(host, $"{Replicas.Section}:TablePrefix=shop_");
        await using var held = await LocksOf(replica).Get("orders/42").AcquireAsync(Patience);
        var file = Path.Combine(_replicas.Folder.FullName, "database");
        await File.WriteAllTextAsync(file, $"{_replicas.Sqlite}\r\n", System.Text.Encoding.UTF8);
        string[] tunnel = ["--contact", $"127.0.0.1:{AddressOf(replica).Port}"];

        Assert.Contains("orders/42", (await RunAsync(0, "shop_", "locks", "--database-file", file)).Output, StringComparison.Ordinal);
        Assert.Contains("seat-0", (await RunAsync(0, "shop_", "members", "--database-file", file)).Output, StringComparison.Ordinal);
        await RunAsync(0, "shop_", ["health", "--database-file", file, .. tunnel]);
        var otherTables = await RunAsync(ExitCodes.Unavailable, prefix: "", "status", "--database-file", file);
        Assert.Contains(DatabaseOptions.PrefixVariable, otherTables.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Host=127.0.0.1;Port=1;Password=open-sesame", null)]
    [InlineData("postgres://shop:open-sesame@127.0.0.1:1/shop", null)]
    [InlineData("Host=127.0.0.1;Port=1;Password=open;sesame", null)]
    [InlineData("Server=127.0.0.1;Port=1;Password=open-sesame", "mysql")]
    [InlineData("Server=127.0.0.1,1;Connect Timeout=1;Password=open-sesame", "sqlserver")]
    public async Task The_CLI_should_not_show_the_password_of_a_database_that_fails(string connection, string? kind)
    {
        var ended = await Tool.EndAsync(Tool.Start("env",
            [$"{DatabaseOptions.Variable}={connection}", $"{DatabaseOptions.KindVariable}={kind}", Tool.Executable, "status"]));

        Assert.Contains("Check the connection string", ended.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("sesame", ended.ToString(), StringComparison.Ordinal);
        Assert.DoesNotContain("is missing", ended.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("ClientOnly", "true")]
    [InlineData("Group", "billing")]
    [InlineData("Seats:Application", "Shop")]
    public async Task A_second_service_should_stop_unless_it_follows_a_remedy(string key, string value)
    {
        _replicas.Application = "Shop";
        var shop = await StartAsync();
        await using var held = await LocksOf(shop).Get("orders/42").AcquireAsync(Patience);
        _replicas.Application = "Billing";

        var refused = await StartAsync();

        var (_, refusal) = await _replicas.LineAsync("'Shop' already runs the group");
        Assert.Contains($"{Replicas.Section}:{key}", refusal, StringComparison.Ordinal);
        await UntilAsync(() => refused.Lifetime.ApplicationStopping.IsCancellationRequested);
        await refused.StopAsync();
        var next = await LocksOf(await StartAsync($"{Replicas.Section}:{key}={value}")).Get("other").AcquireAsync(Patience);
        Assert.Equal((LockState.Held, LockState.Held), (held.State, next.State));
    }

    [Fact]
    public async Task A_process_on_loopback_should_give_way_to_a_deployment_even_if_it_was_first()
    {
        var local = await StartAsync();
        await (await LocksOf(local).Get("orders/42").AcquireAsync(Patience)).DisposeAsync();

        var deployed = await StartAsync(WithKeys);

        await _replicas.LineAsync("Use another database for development");
        await UntilAsync(() => local.Lifetime.ApplicationStopping.IsCancellationRequested);
        await local.StopAsync();
        await using var held = await LocksOf(deployed).Get("orders/42").AcquireAsync(Patience);
    }

    [Fact]
    public async Task A_second_service_should_share_locks_and_maps_without_a_vote()
    {
        var (replica, client) = (await StartAsync(WithKeys), await StartAsync($"{Replicas.Section}:ClientOnly=true"));

        await using var held = await LocksOf(client).Get("orders/42").AcquireAsync(Patience);
        await MapOf(client).PutAsync("new-checkout", true);

        Assert.Null(await LocksOf(replica).Get("orders/42").TryAcquireAsync(TimeSpan.Zero));
        Assert.True((await MapOf(replica).GetAsync("new-checkout")).Value);
        Assert.Single((await client.Services.GetRequiredService<IConsensusMembers>().ListAsync()).Members);
        Assert.False(AddressOf(client).HasGlobalScope);
        var checks = client.Services.GetRequiredService<HealthCheckService>();
        await UntilAsync(async () => (await checks.CheckHealthAsync()).Status == HealthStatus.Healthy);
    }

    [Fact]
    public async Task Two_replicas_on_one_host_should_each_get_a_port_on_both_IP_versions()
    {
        WebApplication[] replicas = [await StartAsync(WithKeys), await StartAsync(WithKeys)];

        await using var held = await LocksOf(replicas[1]).Get("a").AcquireAsync(Patience);

        Assert.Null(await LocksOf(replicas[0]).Get("a").TryAcquireAsync(TimeSpan.Zero));
        var listening = System.Net.NetworkInformation.IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners();
        Assert.All(replicas, replica => Assert.Contains(
            new IPEndPoint(Socket.OSSupportsIPv6 ? IPAddress.IPv6Any : IPAddress.Any, AddressOf(replica).Port!.Value), listening));
    }

    [Theory]
    [InlineData("127.0.0.1 172.17.0.1 10.0.0.5+", null, "10.0.0.5")]
    [InlineData("fe80::1+ 2001:db8::5+ 10.0.0.5+", null, "10.0.0.5")]
    [InlineData("::1 fe80::1+ 2001:db8::5+", null, "2001:db8::5")]
    [InlineData("169.254.172.2+ 10.0.0.5", null, "10.0.0.5")]
    [InlineData("172.18.0.3+ 10.0.1.7", "10.0.1.7", "10.0.1.7")]
    [InlineData("127.0.0.1 10.0.0.5", "127.0.0.1", "10.0.0.5")]
    [InlineData("127.0.0.1 ::1", null, null)]
    public void The_default_host_should_be_the_address_that_other_hosts_reach(string addresses, string? ofContainer, string? chosen)
    {
        // A plus marks an interface with a gateway.
        var own = addresses.Split(' ').Select(address => (IPAddress.Parse(address.TrimEnd('+')), address.EndsWith('+')));

        Assert.Equal(chosen, OwnAddress.Choose(own, ofContainer is null ? null : IPAddress.Parse(ofContainer))?.ToString());
    }

    private static IReplicatedLocks LocksOf(WebApplication app) => app.Services.GetRequiredService<IReplicatedLocks>();

    private static TypedMap<bool> MapOf(WebApplication app) => new(app.Services.GetRequiredKeyedService<IReplicatedMap>("flags"));

    private static Address AddressOf(WebApplication app) =>
        ((ExtendedActorSystem)app.Services.GetRequiredService<ActorSystem>()).Provider.DefaultAddress;

    private static async Task<Ended> RunAsync(int exitCode, string prefix, params string[] arguments)
    {
        var ended = await Tool.EndAsync(
            Tool.Start("env", [$"{DatabaseOptions.PrefixVariable}={prefix}", Tool.LongTimeout, Tool.Executable, .. arguments]));
        Assert.True(ended.ExitCode == exitCode, ended.ToString());
        return ended;
    }

    private async Task<WebApplication> StartAsync(params string[] settings)
    {
        var app = _replicas.Build((services, section) => services.AddConsensus(ConsensusDatabase.Sqlite, _replicas.Sqlite, section),
            [$"{Replicas.Section}:RequestTimeout=00:01:00", .. settings]);
        await app.StartAsync();
        return app;
    }
}
