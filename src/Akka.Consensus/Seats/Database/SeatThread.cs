using System.Diagnostics.CodeAnalysis;
using Akka.Consensus.Journal;

namespace Akka.Consensus.Seats.Database;

/// <summary>A thread that waits for the database, but no longer once it is closed.</summary>
/// <param name="name">The thread's name in a debugger.</param>
[SuppressMessage("Design", "CA1001", Justification = "The source has no timer, and its token outlives Close.")]
internal sealed class SeatThread(string name) : StoreThread(name)
{
    private readonly CancellationTokenSource _closing = new();
    private int _isClosing;

    public CancellationToken Closing => _closing.Token;

    /// <returns>False if the thread is closed in the meantime.</returns>
    public bool TrySleep(TimeSpan length) => !Closing.WaitHandle.WaitOne(length);

    public override void Close()
    {
        // A second call would wait in vain for the stopped thread, and a released seat would keep its connections meanwhile.
        if (Interlocked.Exchange(ref _isClosing, 1) == 1)
            return;
        _closing.Cancel();
        base.Close();
    }
}
