using System.Net;
using System.Net.Sockets;
using Akka.Configuration;
using Akka.Consensus.Remoting;
using Xunit;

namespace Akka.Consensus.Tests.Remoting;

/// <summary>A name with several addresses.</summary>
public sealed class DialerSpec : IDisposable
{
    private readonly Dialer _dialer = new(TcpSettings.Create(Config.Empty)) { AwaitsResponse = true };
    private readonly TcpListener _hung = new(IPAddress.Loopback, 0);
    private readonly TcpListener _alive = new(IPAddress.Loopback, 0);
    private readonly IPEndPoint _refusing = new(IPAddress.Loopback, FreePorts.Take(1));

    public DialerSpec()
    {
        _hung.Start();
        _alive.Start();
    }

    public void Dispose()
    {
        _dialer.Dispose();
        _hung.Dispose();
        _alive.Dispose();
    }

    [Fact]
    public async Task An_address_that_never_responds_should_be_overtaken_and_closed()
    {
        var connected = ConnectAsync(_refusing, _hung.LocalEndpoint, _alive.LocalEndpoint);
        using var loser = await _hung.AcceptSocketAsync().WaitAsync(Patience);
        using var winner = await _alive.AcceptSocketAsync().WaitAsync(Patience);

        await winner.SendAsync(new byte[1]);

        Assert.Equal(_alive.LocalEndpoint, await connected);
        Assert.True(loser.Poll(Patience, SelectMode.SelectRead));
    }

    [Fact]
    public async Task A_name_without_a_listener_should_report_the_refusal() => Assert.Equal(SocketError.ConnectionRefused,
        (await Assert.ThrowsAsync<SocketException>(() => ConnectAsync(_refusing, _refusing))).SocketErrorCode);

    [Fact]
    public async Task Disposing_should_end_the_attempts()
    {
        var connected = ConnectAsync(_hung.LocalEndpoint, _hung.LocalEndpoint);
        using var accepted = await _hung.AcceptSocketAsync().WaitAsync(Patience);

        _dialer.Dispose();

        await Assert.ThrowsAsync<ObjectDisposedException>(() => connected);
    }

    private Task<EndPoint?> ConnectAsync(params EndPoint[] targets) =>
        Task.Run(() => _dialer.Connect([.. targets.Cast<IPEndPoint>()], socket => socket.RemoteEndPoint)).WaitAsync(Patience);
}
