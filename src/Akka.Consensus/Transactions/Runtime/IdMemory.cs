using System.Runtime.CompilerServices;

namespace Akka.Consensus.Transactions.Runtime;

/// <summary>The memory that the remembered ids of all participants take together. Thread-safe.</summary>
internal sealed class IdMemory(double room)
{
    // The room fills slowly, so this leaves an operator time before calls are refused.
    private const double WarningShare = 0.8;

    // By actor, so that a new instance replaces the old one's share. An override of PreRestart can skip its release.
    private readonly ConditionalWeakTable<object, StrongBox<long>> _shares = [];
    private long _total;

    /// <summary>The other half is for the application, and for the garbage collector's work.</summary>
    public static IdMemory OfProcess { get; } = new(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 2.0);

    /// <summary>Null while there is ample room.</summary>
    public string? Problem => Volatile.Read(ref _total) < WarningShare * room ? null
        : $"The ids that participants remember take more than {WarningShare * 100:0} % of the {room / (1 << 20):0} MiB that this process "
            + "has for them. At that limit, new transactions are aborted as Overloaded. Give the process more memory, spread the "
            + "participants over more processes, or passivate idle entities sooner.";

    /// <summary>Returns an actor's <see cref="Core.AtomicCommit.ParticipantRole.ShareMemory"/>.</summary>
    public Func<long, double> ShareOf(object actor)
    {
        var share = _shares.GetOrCreateValue(actor);
        return bytes => Interlocked.Add(ref _total, bytes - Interlocked.Exchange(ref share.Value, bytes)) / room;
    }
}
