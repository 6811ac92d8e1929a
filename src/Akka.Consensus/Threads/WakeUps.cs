namespace Akka.Consensus.Threads;

/// <summary>Counts how often work in this process had to wait for a sleeping worker thread. Thread-safe.</summary>
internal static class WakeUps
{
    private static long _count;

    public static long Count => Interlocked.Read(ref _count);

    public static void Add() => Interlocked.Increment(ref _count);
}
