using System.Collections.Immutable;
using Akka.Consensus.Core.AtomicCommit;

namespace Akka.Consensus.Transactions;

/// <summary>
/// Bounds the attempts that this process has in progress, in all and for each participant. Further calls wait here in order, where they
/// cause no messages. Without that, the repeats of a burst can overload the cluster until its sessions expire. Thread-safe.
/// </summary>
internal sealed class AttemptSlots(CommitSettings settings)
{
    // No participant has this name.
    private const string All = "";

    private static readonly TimeSpan LongestTimer = TimeSpan.FromDays(49);

    private readonly Dictionary<string, Gate> _gates = [];

    private sealed class Gate(string name, int slots) : SemaphoreSlim(slots)
    {
        public string Name => name;

        public int Calls { get; set; }
    }

    /// <returns>The slot, or why there is none.</returns>
    public async ValueTask<(IDisposable? Slot, Abort? Refusal)> EnterAsync(ImmutableArray<string> participants, TimeSpan timeout,
        CancellationToken cancellationToken)
    {
        if (Register(participants, out var full) is not { } slot)
        {
            return (null, new Abort(AbortCause.Overloaded, full, $"{settings.MaxQueued} calls of this process are waiting for "
                + $"{participants[full]}. Try again later, or raise akka.consensus.transactions.max-waiting."));
        }

        if (!slot.TryTake())
        {
            using var expiry = new CancellationTokenSource(timeout < LongestTimer ? timeout : Timeout.InfiniteTimeSpan);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(expiry.Token, cancellationToken);
            try
            {
                await slot.TakeAsync(either.Token).ConfigureAwait(false);
            }
            catch (OperationCanceledException)
            {
                var busy = participants.IndexOf(slot.Awaited);
                slot.Dispose();
                cancellationToken.ThrowIfCancellationRequested();
                return (null, new Abort(AbortCause.Timeout, busy < 0 ? null : busy, "It was still waiting behind this process's calls."));
            }
        }

        // Attempts that wait for a transaction in doubt must not keep out those on other keys.
        slot.Expiry = new Timer(_ => slot.Release(), null, settings.SlotLifetime, Timeout.InfiniteTimeSpan);
        return (slot, null);
    }

    private Slot? Register(ImmutableArray<string> participants, out int full)
    {
        lock (_gates)
        {
            for (full = 0; full < participants.Length; full++)
            {
                if (_gates.GetValueOrDefault(participants[full])?.Calls - SlotsOf(participants[full]) >= settings.MaxQueued)
                    return null;
            }

            // All calls take their gates in the same order, so they cannot deadlock here.
            return new Slot(this, [.. participants.Order(StringComparer.Ordinal).Append(All).Select(name =>
            {
                var gate = _gates[name] = _gates.GetValueOrDefault(name) ?? new Gate(name, SlotsOf(name));
                gate.Calls++;
                return gate;
            })]);
        }
    }

    private int SlotsOf(string name) => name == All ? settings.MaxAttempts : Math.Max(1, settings.MaxAttempts / 4);

    private sealed class Slot(AttemptSlots owner, Gate[] gates) : IDisposable
    {
        private int _taken;

        public Timer? Expiry { private get; set; }

        public string Awaited => gates[_taken].Name;

        public bool TryTake()
        {
            while (_taken < gates.Length && gates[_taken].Wait(0))
                _taken++;
            return _taken == gates.Length;
        }

        public async Task TakeAsync(CancellationToken cancellationToken)
        {
            for (; _taken < gates.Length; _taken++)
                await gates[_taken].WaitAsync(cancellationToken).ConfigureAwait(false);
        }

        public void Release()
        {
            foreach (var gate in gates.AsSpan(0, Interlocked.Exchange(ref _taken, 0)))
                gate.Release();
        }

        public void Dispose()
        {
            Expiry?.Dispose();
            Release();
            lock (owner._gates)
            {
                foreach (var gate in gates)
                {
                    if (--gate.Calls == 0)
                        owner._gates.Remove(gate.Name);
                }
            }
        }
    }
}
