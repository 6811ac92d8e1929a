using Akka.Configuration;
using Akka.Configuration.Hocon;
using Akka.Consensus.Core.Seats;
using static Akka.Consensus.SettingValues;

namespace Akka.Consensus.Seats;

/// <summary>
/// The seat of this process. Whoever has opened it with <see cref="SeatStart.Open"/> owns it until an ActorSystem claims it, and that
/// system's journal then disposes of it. Only this class releases it. Thread-safe.
/// </summary>
internal sealed class OwnSeat : IDisposable
{
    private readonly Lock _gate = new();
    private readonly TaskCompletionSource _disposed = new();
    private volatile KeeperThread? _keeper;
    private volatile KeyHandshake? _keys;
    private volatile bool _isClaimed;
    private volatile bool _isOver;

    /// <param name="exit">Ends the process with an exit code; null if a signal that nobody handles does that.</param>
    public OwnSeat(Action<int>? exit) => End = new ProcessEnd(this, exit);

    public ProcessEnd End { get; }

    /// <summary>The warnings of the choice, which the application's log has not got yet.</summary>
    public List<string> Warnings { get; } = [];

    public bool IsOver => _isOver;

    public Task Disposed => _disposed.Task;

    /// <summary>The seat that a configuration carries; null if there is none, or an ActorSystem has claimed it.</summary>
    public static OwnSeat? In(Config config) =>
        config.GetValue("akka.consensus.node-id")?.Values is [Carrier { Seat: { _isClaimed: false } seat }] ? seat : null;

    /// <summary>The node's name, id and data directory, and its TLS if it has keys. The id carries this object.</summary>
    public Config ToConfig() => UnlessOver(() =>
    {
        var seat = _keeper!.Chosen.Result;
        Config config = $"name = {Quoted(seat.Name)}, node-id = none, data-dir = {Quoted(Path.Combine(_keeper.Folder, seat.Name))}";
        config.GetValue("node-id").NewValue(new Carrier(this) { Value = seat.Id.Value });
        var own = config.Root.AtKey("consensus").Root.AtKey("akka");
        return _keys is null ? own : own.WithFallback(_keys.ToConfig()).WithFallback(DatabaseTrust.Transport);
    });

    /// <summary>Publishes this process's key, until the seat is released.</summary>
    public void Protect(KeyHandshake keys) => UnlessOver(() => _keys = keys).Start();

    public KeeperThread Keep(Func<KeeperThread> start) => UnlessOver(() => _keeper = start());

    /// <summary>Makes the caller the owner. From now on, a signal is the application's business.</summary>
    public KeeperThread Claim() => UnlessOver(() =>
    {
        _isClaimed = _isClaimed ? throw SeatSetup.NotChosen() : true;
        End.IgnoreSignals();
        return _keeper!;
    });

    /// <summary>Releases a seat that no ActorSystem has claimed. If that succeeds, the caller must dispose of it.</summary>
    /// <param name="keepsOpened">Whether a seat stays that this process need not wait for.</param>
    public bool TryAbandon(bool keepsOpened = false)
    {
        lock (_gate)
        {
            if (_isClaimed || _isOver || (keepsOpened && _keeper is { Opened.IsCompleted: true }))
                return false;
            _isOver = true;
        }

        Release(KeeperThread.UrgentReleaseTime);
        return true;
    }

    public void DisposeUnlessClaimed()
    {
        if (TryAbandon())
            Dispose();
    }

    /// <summary>A call during another one waits too, so that the process does not exit before the release.</summary>
    public void Release(TimeSpan limit)
    {
        lock (_gate)
            _isOver = true;
        _keeper?.Release(limit);
        _keys?.Close();
        (_keeper, _keys) = (null, null);
    }

    public void Dispose()
    {
        Release(SeatKeeper.ReleaseTime);
        End.Dispose();
        _disposed.TrySetResult();
    }

    /// <exception cref="OperationCanceledException">The process is ending.</exception>
    public T UnlessOver<T>(Func<T> act)
    {
        lock (_gate)
        {
            if (!_isOver)
                return act();
        }

        // An earlier exception could end the process before the release, and as a crash.
        Disposed.Wait();
        throw new OperationCanceledException("This process was told to stop while it started, so it does not keep a seat.");
    }

    /// <summary><c>Identify</c> can return only a configuration. Akka's merging drops a subclass of that, but keeps its values.</summary>
    private sealed class Carrier(OwnSeat seat) : HoconLiteral
    {
        internal OwnSeat Seat => seat;
    }
}
