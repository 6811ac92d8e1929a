using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Akka.Consensus.Cli.Lab.Bench;

namespace Akka.Consensus.Benchmarks.Peers;

/// <summary>The minimum cost of any replicated log on this machine: one disk sync and one round trip between two threads.</summary>
internal static class Floor
{
    private const int Repeats = 500;

    public static double SyncMs()
    {
        using var file = File.OpenHandle(Path.GetTempFileName(), access: FileAccess.Write, options: FileOptions.DeleteOnClose);
        var row = new byte[256];
        return MedianMs(() =>
        {
            RandomAccess.Write(file, row, 0);
            RandomAccess.FlushToDisk(file);
        });
    }

    public static double RoundTripMs()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var near = new Socket(SocketType.Stream, ProtocolType.Tcp);
        near.Connect(listener.LocalEndpoint);
        using var far = listener.AcceptSocket();
        var message = new byte[1];
        var echo = new Thread(() =>
        {
            for (var i = 0; i < Repeats; i++)
                far.Send(message.AsSpan(0, far.Receive(message)));
        });
        echo.Start();
        var median = MedianMs(() => near.Receive(message.AsSpan(0, near.Send(message))));
        echo.Join();
        return median;
    }

    private static double MedianMs(Action action) => PairBench.At([.. Enumerable.Range(0, Repeats).Select(_ =>
    {
        var clock = Stopwatch.StartNew();
        action();
        return clock.Elapsed.TotalMilliseconds;
    }).Order()], 0.5);
}
