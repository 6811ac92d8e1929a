namespace Akka.Consensus.Core.StateMachines;

/// <summary>From a job: a captured state is saved, or could not be.</summary>
internal sealed record SaveEnded(string Name, FrozenState Frozen, SavedState? Saved, string? Failure) : IMessage;

/// <summary>Saves the captured states of one lane on another thread, one at a time. Not thread-safe.</summary>
internal sealed class MachineSaver(string name)
{
    // A guess until the save of a large state was timed. JSON is this slow in a young process.
    private const long BytesInSecond = 20 * 1024 * 1024;
    private const int SmallState = 64 * 1024;
    private const int LargeState = 4 * 1024 * 1024;

    private static readonly TimeSpan Negligible = TimeSpan.FromMilliseconds(50);

    private FrozenState? _waiting;
    private FrozenState? _saving;
    private TimeSpan _frozenAt;
    private TimeSpan _begunAt;
    private TimeSpan _freezeTime;
    private double _secondsForAByte = 1.0 / BytesInSecond;

    /// <summary>The last check that has ended.</summary>
    public LogIndex Checked { get; private set; }

    /// <summary>The digest at <see cref="Checked"/>; null if the state could not be saved.</summary>
    public long? Digest { get; private set; }

    /// <summary>Why the last save failed; null if it did not.</summary>
    public string? Failure { get; private set; }

    /// <summary>How long the last check took.</summary>
    public TimeSpan Time { get; private set; }

    /// <summary>Takes a captured state, in place of one that still waits.</summary>
    public void Add(TimeSpan now, FrozenState frozen, TimeSpan took) => (_waiting, _frozenAt, _freezeTime) = (frozen, now, took);

    /// <summary>Begins a save when it is this node's turn. A large state costs time and memory, so the voters take turns.</summary>
    public void Proceed(TimeSpan now, int turn, long bytes, Effects effects)
    {
        if (_waiting is not { } frozen || _saving is not null)
            return;
        var expected = TimeSpan.FromSeconds(Math.Max(Time.TotalSeconds, bytes * _secondsForAByte));
        if (expected > Negligible && now - _frozenAt < turn * expected)
            return;
        (_saving, _waiting, _begunAt) = (frozen, null, now);
        effects.Offload(() => Save(frozen));
    }

    /// <summary>Takes the result of a job.</summary>
    /// <returns>Whether it is the one that this saver waits for.</returns>
    public bool Receive(TimeSpan now, SaveEnded ended)
    {
        if (!ReferenceEquals(ended.Frozen, _saving))
            return false;

        // The first save of a small state mostly measures the compiler.
        var isWarmUp = Checked == LogIndex.Zero && ended.Saved?.Bytes.Length < SmallState;
        (_saving, Time) = (null, isWarmUp ? TimeSpan.Zero : _freezeTime + now - _begunAt);
        if (ended.Saved?.Bytes.Length is >= LargeState and var bytes)
            _secondsForAByte = Time.TotalSeconds / bytes;
        (Checked, Digest, Failure) = (ended.Frozen.Index, ended.Saved?.Digest, ended.Failure);
        return true;
    }

    private SaveEnded Save(FrozenState frozen)
    {
        try
        {
            return new SaveEnded(name, frozen, frozen.Save(), Failure: null);
        }
        catch (NotSavedException failure)
        {
            return new SaveEnded(name, frozen, Saved: null, failure.Message);
        }
    }
}
