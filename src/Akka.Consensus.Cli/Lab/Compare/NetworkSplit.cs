using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using Google.Protobuf;

namespace Akka.Consensus.Cli.Lab.Compare;

/// <summary>
/// Forwards the connections to the nodes of a local cluster, and can split the nodes into two sides. What one side sends to the other then
/// waits, as in a real network, where it is sent again until it arrives. It can also delay all that passes between two nodes. Clients reach
/// both sides, without delay.
/// </summary>
internal sealed class NetworkSplit : IAsyncDisposable
{
    private const int BufferSize = 64 * 1024;
    private const int MaxUnderWay = 4096;

    private readonly CancellationTokenSource _end = new();
    private readonly HashSet<int> _nodes;
    private readonly TimeSpan _delay;
    private readonly List<TcpListener> _listeners = [];
    private readonly List<Task> _accepting = [];
    private volatile Cut? _cut;

    /// <param name="ports">The port at which each node is reached, and the one at which it listens.</param>
    /// <param name="delay">How long data takes from one node to another.</param>
    public NetworkSplit(IReadOnlyCollection<(int Public, int Own)> ports, TimeSpan delay)
    {
        _delay = delay;
        _nodes = [.. ports.Select(p => p.Public)];
        foreach (var (open, own) in ports)
        {
            var listener = new TcpListener(IPAddress.Loopback, open);
            listener.Start();
            _listeners.Add(listener);
            _accepting.Add(AcceptAsync(listener, open, own));
        }
    }

    /// <summary>Cuts off one node from all others.</summary>
    public void Isolate(LocalNode node) =>
        _cut = new Cut(node.Port, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));

    /// <summary>Ends the cut. What was sent meanwhile arrives.</summary>
    public void Heal() => End()?.SetResult();

    /// <summary>Ends the cut of a node that has ended, too. What was sent meanwhile is lost.</summary>
    public void Abandon() => End()?.SetCanceled();

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        foreach (var listener in _listeners)
            listener.Dispose();
        await Task.WhenAll(_accepting);
        _end.Dispose();
    }

    private TaskCompletionSource? End()
    {
        var cut = _cut;
        _cut = null;
        return cut?.Healed;
    }

    private async Task AcceptAsync(TcpListener listener, int open, int own)
    {
        var connections = new List<Task>();
        try
        {
            while (true)
            {
                connections.Add(ServeAsync(await listener.AcceptTcpClientAsync(_end.Token), open, own));
                connections.RemoveAll(c => c.IsCompleted);
            }
        }
        catch (Exception over) when (over is OperationCanceledException or ObjectDisposedException or SocketException)
        {
            await Task.WhenAll(connections);
        }
    }

    private async Task ServeAsync(TcpClient client, int open, int own)
    {
        using var server = new TcpClient();
        using (client)
        {
            try
            {
                client.NoDelay = server.NoDelay = true;
                var opening = new byte[BufferSize];
                var count = await client.GetStream().ReadAsync(opening, _end.Token);
                var from = PortIn(opening.AsSpan(0, count));
                await WaitWhileCutAsync(from, open);
                await server.ConnectAsync(IPAddress.Loopback, own, _end.Token);
                await server.GetStream().WriteAsync(opening.AsMemory(0, count), _end.Token);
                await Task.WhenAny(CopyAsync(client, server, from, open), CopyAsync(server, client, from, open));
            }
            catch (Exception over) when (over is OperationCanceledException or SocketException or IOException)
            {
                // the node is down, or a side has closed the connection
            }
        }
    }

    private async Task CopyAsync(TcpClient source, TcpClient target, int from, int to)
    {
        // Reading goes on while earlier data waits. Otherwise the delays would add up.
        var underWay = Channel.CreateBounded<(byte[] Data, long SentAt)>(MaxUnderWay);
        var reading = ReadAsync(source, underWay.Writer);
        var delay = _nodes.Contains(from) ? _delay : TimeSpan.Zero;
        try
        {
            await foreach (var (data, sentAt) in underWay.Reader.ReadAllAsync(_end.Token))
            {
                while (delay - Stopwatch.GetElapsedTime(sentAt) is { Ticks: > 0 } left)
                    await Task.Delay((int)Math.Ceiling(left.TotalMilliseconds), _end.Token);
                await WaitWhileCutAsync(from, to);
                await target.GetStream().WriteAsync(data, _end.Token);
            }

            await reading;
        }
        catch (Exception over) when (IsClosed(over))
        {
            underWay.Writer.TryComplete();
        }
    }

    private async Task ReadAsync(TcpClient source, ChannelWriter<(byte[] Data, long SentAt)> underWay)
    {
        var buffer = new byte[BufferSize];
        try
        {
            while (await source.GetStream().ReadAsync(buffer, _end.Token) is var count and > 0)
                await underWay.WriteAsync((buffer[..count], Stopwatch.GetTimestamp()), _end.Token);
        }
        catch (Exception over) when (IsClosed(over))
        {
            // what was read still arrives
        }

        underWay.TryComplete();
    }

    private static bool IsClosed(Exception failure) => failure is OperationCanceledException or IOException or InvalidOperationException;

    private async Task WaitWhileCutAsync(int from, int to)
    {
        while (_cut is { } cut && _nodes.Contains(from) && (from == cut.Port) != (to == cut.Port))
            await cut.Healed.Task.WaitAsync(_end.Token);
    }

    /// <summary>
    /// The port of the process that opens a connection. Akka's handshake has its address: the host, and the port in the next field. 0 if
    /// the data is no handshake.
    /// </summary>
    private static int PortIn(ReadOnlySpan<byte> opening)
    {
        var host = "127.0.0.1"u8;
        var at = opening.IndexOf(host);
        if (at < 0)
            return 0;
        using var port = new CodedInputStream(opening[(at + host.Length)..].ToArray());
        port.ReadTag();
        return port.ReadInt32();
    }

    private sealed record Cut(int Port, TaskCompletionSource Healed);
}
