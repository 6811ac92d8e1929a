using System.Net;
using System.Net.Sockets;

namespace Akka.Consensus.TestKit.Nodes;

/// <summary>Ports for the servers that these tests start.</summary>
internal static class FreePorts
{
    /// <summary>The lowest port that is returned.</summary>
    public const int Lowest = 10_000;

    private static readonly Lock Gate = new();
    private static int _next = Random.Shared.Next(Lowest, 19_000);

    /// <summary>
    /// Returns the first of a range of consecutive free ports below the system's ephemeral range. No port is returned twice, because
    /// parallel tests pick their ports before they bind them.
    /// </summary>
    public static int Take(int count)
    {
        lock (Gate)
        {
            for (var attempt = 0; attempt < 100; attempt++)
            {
                var first = _next;
                _next += count;
                if (Enumerable.Range(first, count).All(IsFree))
                    return first;
            }
        }

        throw new InvalidOperationException("No free ports were found.");
    }

    private static bool IsFree(int port)
    {
        try
        {
            // Does not listen: a process that another test is starting has a copy of the socket for a moment, and would block the port.
            using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(new IPEndPoint(IPAddress.Loopback, port));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
