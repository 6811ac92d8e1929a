namespace Akka.Consensus.Locks;

/// <summary>A delay that doubles with each use, up to a limit. Half of it is random, so that processes do not retry in step.</summary>
internal sealed class RetryDelay(TimeSpan first, TimeSpan longest, Random random)
{
    private TimeSpan? _last;

    public TimeSpan Next()
    {
        var whole = _last is not { } last ? first : last * 2 < longest ? last * 2 : longest;
        _last = whole;
        return whole * (1 + random.NextDouble()) / 2;
    }

    public void Reset() => _last = null;
}
