using System.Net;
using System.Net.Sockets;

namespace Akka.Consensus.TestKit.Nodes;

/// <summary>Ports for the servers that these tests start.</summary>
internal static class FreePorts
{
    /// <summary>The lowest port that is returned.</summary>
    public const int Lowest = 10_000;

    private const int BlockSize = 100;

    private static readonly Lock Gate = new();
    private static readonly Dictionary<int, Socket?> Blocks = [];
    private static int _next = Random.Shared.Next(Lowest, 16_000);

    /// <summary>
    /// Returns the first of a range of consecutive free ports below the system's ephemeral range. No port is returned twice, not even to
    /// another process, because parallel tests pick their ports before they bind them.
    /// </summary>
    public static int Take(int count)
    {
        lock (Gate)
        {
            while (_next + count <= IPEndPoint.MaxPort)
            {
                var first = _next;
                _next += count;
                if (Enumerable.Range(first, count).All(port => IsReserved(port / BlockSize) && IsFree(port)))
                    return first;
            }
        }

        throw new InvalidOperationException("No free ports were found.");
    }

    // A process reserves a block of TCP ports until it exits, by binding the UDP port with the block's first number.
    private static bool IsReserved(int block)
    {
        if (!Blocks.TryGetValue(block, out var reservation))
            Blocks[block] = reservation = TryBind(SocketType.Dgram, block * BlockSize);
        return reservation is not null;
    }

    private static bool IsFree(int port)
    {
        // Does not listen: a process that another test is starting has a copy of the socket for a moment, and would block the port.
        using var socket = TryBind(SocketType.Stream, port);
        return socket is not null;
    }

    private static Socket? TryBind(SocketType type, int port)
    {
        var socket = new Socket(AddressFamily.InterNetwork, type, type == SocketType.Stream ? ProtocolType.Tcp : ProtocolType.Udp);
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.Loopback, port));
            return socket;
        }
        catch (SocketException)
        {
            socket.Dispose();
            return null;
        }
    }
}
