using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using Akka.Consensus.Core;

namespace Akka.Consensus.Actors.Seats;

/// <summary>
/// A seat between its choice and the start of its ActorSystem, whose configuration can carry only the id. If the process ends in that
/// time, the seat is released, so that its successor need not wait. Thread-safe.
/// </summary>
internal sealed class ChosenSeat
{
    private static readonly ConcurrentDictionary<NodeId, ChosenSeat> Unclaimed = new();

    private readonly PosixSignalRegistration[] _signals;
    private KeeperThread? _keeper;

    private ChosenSeat(KeeperThread keeper)
    {
        _keeper = keeper;
        _signals = Array.ConvertAll([PosixSignal.SIGTERM, PosixSignal.SIGINT], signal => PosixSignalRegistration.Create(signal, OnSignal));
        AppDomain.CurrentDomain.ProcessExit += OnExit;
        AppDomain.CurrentDomain.UnhandledException += OnExit;
    }

    public static void Offer(KeeperThread keeper) => Unclaimed[keeper.Chosen.Result.Id] = new ChosenSeat(keeper);

    public static bool IsOffered(NodeId id) => Unclaimed.ContainsKey(id);

    public static ConsensusConfigurationException NotChosen() => new("akka.consensus.in-database is on, so the node's id comes from the "
        + "database. Create each ActorSystem with a new result of Consensus.Identify(config), or call WithConsensus after that setting "
        + "is added.");

    /// <summary>From now on, the caller releases the seat.</summary>
    /// <exception cref="ConsensusConfigurationException">This process has not chosen a seat with that id.</exception>
    /// <exception cref="OperationCanceledException">The process is ending.</exception>
    public static KeeperThread Claim(NodeId id)
    {
        if (!Unclaimed.TryRemove(id, out var chosen))
            throw NotChosen();
        Array.ForEach(chosen._signals, signal => signal.Dispose());
        AppDomain.CurrentDomain.ProcessExit -= chosen.OnExit;
        AppDomain.CurrentDomain.UnhandledException -= chosen.OnExit;
        return Interlocked.Exchange(ref chosen._keeper, null)
            ?? throw new OperationCanceledException("This process was told to stop while it started, and has released its seat.");
    }

    // A host that has cancelled the signal goes on to start and stop in order.
    private void OnSignal(PosixSignalContext signal)
    {
        if (!signal.Cancel)
            OnExit(sender: null, EventArgs.Empty);
    }

    private void OnExit(object? sender, EventArgs exit) => Interlocked.Exchange(ref _keeper, null)?.Release();
}
