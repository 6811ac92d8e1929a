namespace Akka.Consensus.Simulation;

/// <summary>A monotonic clock with its own origin and rate. It uses only integers, so that results are the same on every machine.</summary>
/// <param name="origin">Its value at the start of the run, in microseconds.</param>
/// <param name="drift">How much faster than real time it runs, in parts per million.</param>
internal sealed class Clock(long origin, long drift)
{
    private const long Million = 1_000_000;

    /// <summary>How much faster than real time it runs, in parts per million.</summary>
    public long Drift => drift;

    public TimeSpan At(long real) => new((origin + real + (long)(real * (Int128)drift / Million)) * TimeSpan.TicksPerMicrosecond);

    /// <summary>Converts microseconds of this clock to real microseconds.</summary>
    public long Real(long microseconds) => (long)(microseconds * (Int128)Million / (Million + drift));
}
