using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Administration;
using Akka.Consensus.Locks;
using Akka.Consensus.Locks.Direct;
using Akka.Event;
using Xunit;

namespace Akka.Consensus.Tests.Direct;

/// <summary>A client without an ActorSystem, and a real voter behind a proxy.</summary>
[SuppressMessage("Design", "CA1001", Justification = "xUnit calls DisposeAsync.")]
public sealed class DirectClientSpec : TestBed
{
    private static readonly LockClientSettings Patient = new()
    {
        RequestTimeout = Patience,
        Core = new() { SessionTimeToLive = TimeSpan.FromHours(1) },
    };

    private readonly int _port = FreePorts.Take(1);
    private readonly TcpProxy _proxy;
    private ActorSystem _voter = null!;

    public DirectClientSpec() => _proxy = new TcpProxy(_port);

    private Address Contact => new("akka.tcp", "consensus", "127.0.0.1", _proxy.Port);

    [Theory(DisplayName = "It should hold a lock against another client, over both Akka's transport and ours")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task It_should_hold_a_lock_against_another_client(bool hasOurTransport)
    {
        StartVoter(hasOurTransport);
        using DirectClient first = Connect(), second = Connect();

        var held = await LocksOf(first).Get("x").AcquireAsync(Patience);
        Assert.Null(await LocksOf(second).Get("x").TryAcquireAsync());
        var next = LocksOf(second).Get("x").AcquireAsync(Patience);
        await held.ReleaseAsync().WaitAsync(Patience);

        Assert.True((await next).Token > held.Token);
    }

    [Fact]
    public async Task It_should_take_a_backup()
    {
        StartVoter();
        using var client = Connect();
        await LocksOf(client).Get("x").AcquireAsync(Patience);

        var backup = await BackupReader.TakeAsync(new OperatorClient(client.StartRequests(), Patience), _ => { }, default);

        Assert.True(backup.Snapshot.IsWhole);
        Assert.True(backup.Snapshot.Index >= client.Session.Current.Seen);
    }

    [Fact(DisplayName = "It should keep its lock when the voter restarts")]
    public async Task It_should_keep_its_lock_when_the_voter_restarts()
    {
        StartVoter();
        using var client = Connect();
        var held = await LocksOf(client).Get("x").AcquireAsync(Patience);

        await LocalGroup.AbortAsync(_voter);
        StartVoter();

        Assert.True(await held.ConfirmAsync());
    }

    [Fact(DisplayName = "It should replace a connection that has fallen silent")]
    [Trait("Tier", "gate")]
    public async Task It_should_replace_a_silent_connection()
    {
        StartVoter();
        using var client = Connect();
        var held = await LocksOf(client).Get("x").AcquireAsync(Patience);

        _proxy.FreezeOpen();

        Assert.True(await held.ConfirmAsync());
    }

    [Theory(DisplayName = "A contact point that is no node should not keep it from the others")]
    [InlineData(new byte[] { 0xFF, 0xFF, 0xFF, 0x7F })]
    [InlineData(new byte[] { 3, 0, 0, 0, 0xFF, 0xFF, 0xFF })]
    public async Task A_contact_that_is_no_node_should_be_left(byte[] nonsense)
    {
        using var stranger = new TcpListener(IPAddress.Loopback, 0);
        stranger.Start();
        using var client = Connect(Contact.WithPort(((IPEndPoint)stranger.LocalEndpoint).Port));
        using var connection = await stranger.AcceptSocketAsync();

        await connection.SendAsync(nonsense);
        await Record.ExceptionAsync(() => new NetworkStream(connection).CopyToAsync(Stream.Null)).WaitAsync(Patience);
        StartVoter();

        Assert.Equal(LockState.Held, (await LocksOf(client).Get("x").AcquireAsync(Patience)).State);
    }

    [Fact(DisplayName = "At its end, its locks should be lost and its calls should fail")]
    public async Task At_its_end_locks_should_be_lost_and_calls_should_fail()
    {
        StartVoter();
        var client = Connect();
        var held = await LocksOf(client).Get("x").AcquireAsync(Patience);
        var waiting = LocksOf(client).Get("x").AcquireAsync();

        client.Dispose();

        Assert.Equal(LockState.Lost, held.State);
        await Assert.ThrowsAsync<ObjectDisposedException>(() => waiting.WaitAsync(Patience));
        await Assert.ThrowsAsync<ObjectDisposedException>(() => LocksOf(client).GetStatusAsync().WaitAsync(Patience));
        Assert.Null(client.Failure);
    }

    [Fact(DisplayName = "The voter should learn that it has ended for good, so that it keeps no endpoint for it")]
    public async Task The_voter_should_learn_that_it_has_ended()
    {
        StartVoter();
        var log = new RecordedLog(_voter);

        using (var client = Connect())
            await LocksOf(client).GetStatusAsync();

        // Akka tells only in its log why it has gated an address.
        Assert.Contains("has shut down", await log.FirstAsync<LogEvent>("now gated"), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "gate")]
    public async Task A_voter_that_is_too_slow_should_learn_that_it_has_given_up_the_connection()
    {
        await using var stalling = new TcpProxy(_port) { IsCut = (_, isAnswer) => isAnswer };
        StartVoter();
        var log = new RecordedLog(_voter);

        using var client = new DirectClient([Contact.WithPort(stalling.Port)], Patient, tls: null, complain: _ => { });

        Assert.Contains("has shut down", await log.FirstAsync<LogEvent>("now gated"), StringComparison.Ordinal);
    }

    public override async Task DisposeAsync()
    {
        await base.DisposeAsync();
        await _proxy.DisposeAsync();
    }

    private static ReplicatedLocks LocksOf(DirectClient client) => new(client.Session);

    private DirectClient Connect(params Address[] others) => new([Contact, .. others], Patient, tls: null, complain: _ => { });

    private void StartVoter(bool hasOurTransport = true)
    {
        _voter = StartSystem("consensus", BaseConfig(Silent + $$"""
            akka {
              loglevel = DEBUG
              remote.dot-netty.tcp { port = {{_port}}, public-port = {{_proxy.Port}} }
              cluster { roles = ["consensus", "consensus-node.node-1"], seed-nodes = ["{{Contact}}"] }
              consensus { node-id = node-1, members = [node-1], data-dir = {{Quoted(Folder)}} }
            }
            """).WithFallback(hasOurTransport ? Consensus.ThreadsConfig() : Config.Empty));
        Consensus.Get(_voter);
    }
}
