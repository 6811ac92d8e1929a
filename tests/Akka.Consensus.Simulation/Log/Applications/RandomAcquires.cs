using System.Globalization;
using System.Text;
using Akka.Consensus.Core.Locks;

namespace Akka.Consensus.Simulation.Log.Applications;

/// <summary>
/// Draws an application's acquires: mostly one exclusive lock; otherwise other modes, permits, several locks at once, or a re-entry.
/// </summary>
internal sealed class RandomAcquires(Prng random, LogPlan plan)
{
    private const int OwnerCount = 2;
    private const int MostPermits = int.MaxValue;

    // The result of text[..1] for a text that begins with an emoji: invalid UTF-16.
    private const string HalfOfAPair = "\ud83d";

    public Acquire Draw(bool waits)
    {
        if (random.Chance(3_000))
            return new Acquire("", waits);
        var request = !plan.HasAllModes || random.Percent(40) ? new Acquire(ResourceName(), waits) : Other(waits);
        if (Text() is { } value && random.Percent(50))
            request = request with { Value = value };
        if (random.Percent(1))
            request = request with { Value = HalfOfAPair };
        return plan.HasDelays
            && random.Percent(request.OwnerId > 0 ? 70 : 20)
            ? request with { Delay = TimeSpan.FromMicroseconds(random.Between(1, plan.DelayOfLost)) } : request;
    }

    public string ResourceName() => random.Below(plan.Locks).ToString("'lock-'0", CultureInfo.InvariantCulture);

    /// <summary>The maximum hold time of an acquire; null for no limit.</summary>
    public TimeSpan? LongestHold() =>
        plan.LongestHold > 0 && random.Percent(30) ? TimeSpan.FromMicroseconds(random.Between(1, plan.LongestHold)) : null;

    /// <summary>A note for the next holder; null for none.</summary>
    public string? Note() => random.Percent(50) ? Text() : null;

    /// <summary>A value such as an election candidate's description of itself; null for none.</summary>
    private string? Text() => plan.LongestText > 0 ? Text((int)random.Between(0, plan.LongestText)) : null;

    /// <summary>Text with characters of one, two and three UTF-8 bytes, and with surrogate pairs.</summary>
    private string Text(int length)
    {
        var text = new StringBuilder();
        while (text.Length < length)
            text.Append(random.Pick(["a", "b", "é", "€", "😀"]));
        return text.ToString(0, text.Length > length ? text.Length - 2 : length);
    }

    private Acquire Other(bool waits) => random.Below(5) switch
    {
        0 => Permits(waits),
        1 => Several(waits),
        _ => new Acquire(ResourceName(), waits) { Mode = Mode(), OwnerId = random.Percent(70) ? random.Between(1, OwnerCount) : 0 },
    };

    private LockMode Mode() => random.Pick([LockMode.Exclusive, LockMode.Shared, LockMode.Shared, LockMode.Upgradeable]);

    /// <summary>Occasionally a request gives a different number of permits, or uses a lock as a semaphore.</summary>
    private Acquire Permits(bool waits)
    {
        if (random.Percent(30))
            return Bytes(waits);
        var permits = random.Percent(5) ? 3 : 2;
        return new Acquire(random.Percent(3) ? ResourceName() : "pool", waits)
        {
            Mode = LockMode.Permits,
            Permits = permits,
            Count = (int)random.Between(1, permits),
            OwnerId = random.Percent(20) ? random.Between(1, OwnerCount) : 0,
        };
    }

    /// <summary>A semaphore with int.MaxValue permits: two large requests do not fit, and their sum overflows an int.</summary>
    private Acquire Bytes(bool waits) => new("bytes", waits)
    {
        Mode = LockMode.Permits,
        Permits = MostPermits,
        Count = random.Pick([1, MostPermits / 4 * 3, MostPermits - 1, MostPermits]),
    };

    private Acquire Several(bool waits)
    {
        var first = ResourceName();
        var others = Enumerable.Range(0, plan.Locks).Select(i => i.ToString("'lock-'0", CultureInfo.InvariantCulture))
            .Where(n => n != first && random.Percent(70))
            .Select(n => new LockDemand(n, Mode())).ToList();
        if (random.Percent(20))
            others.Add(new LockDemand("pool", LockMode.Permits) { Count = 1, Permits = 2 });
        return new Acquire(first, waits)
        {
            Mode = Mode(),
            Others = others,
            OwnerId = random.Percent(30) ? random.Between(1, OwnerCount) : 0,
        };
    }
}
