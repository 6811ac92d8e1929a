using System.Net.Sockets;

namespace Akka.Consensus.Remoting;

/// <summary>Load balancers and kubelets test a port all day long. Their connections reach neither Akka nor the log.</summary>
internal static class Probes
{
    private const int MaxRequest = 4096;

    private static ReadOnlySpan<byte> Refusal =>
        "HTTP/1.1 421 Misdirected Request\r\nConnection: close\r\n\r\nThis is the port of Akka.Remote. See: akka-consensus node --http\n"u8;

    /// <summary>Waits for the first bytes of a connection, without taking them. A peer of Akka.Remote always speaks first.</summary>
    /// <returns>Whether the peer has only tested the port, or has sent an HTTP request. That is answered.</returns>
    public static bool Answer(Socket socket)
    {
        Span<byte> first = stackalloc byte[OutBuffer.HeaderSize];
        var count = socket.Receive(first, SocketFlags.Peek);

        // As the length of a frame, "GET " or "HEAD" would be far above any limit.
        if (count < first.Length || first[..^1].ContainsAnyExceptInRange((byte)'A', (byte)'Z') || first[^1] < ' ')
            return count == 0;
        _ = socket.Receive(stackalloc byte[MaxRequest]);
        socket.Send(Refusal);
        return true;
    }
}
