using Akka.Consensus.Actors;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Backpressure;

namespace Akka.Consensus.Transactions;

/// <summary>A thread-safe <see cref="Admission"/>, with its timer and its probes.</summary>
/// <param name="settings">Timeouts and limits.</param>
/// <param name="probe">Asks a participant for a response, and its process for a fault.</param>
/// <param name="ended">Completes when the ActorSystem has terminated.</param>
internal sealed class SharedAdmission(CommitSettings settings, Func<ProbeDue, Task<(bool HasResponded, ParticipantFault? Fault)>> probe,
    Task ended)
{
    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(50);

    private readonly Lock _lock = new();
    private readonly Admission _core = new(settings);
    private readonly Effects _effects = new();
    private readonly Dictionary<Ticket, TaskCompletionSource<Verdict?>> _waiting = [];
    private bool _isTicking;

    /// <returns>Null if the ActorSystem has terminated. An admitted call must finish or leave.</returns>
    public async ValueTask<Verdict?> EnterAsync(Ticket ticket, CancellationToken cancellationToken)
    {
        var verdict = new TaskCompletionSource<Verdict?>(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_lock)
        {
            _waiting.Add(ticket, verdict);
            _core.Enter(Clock.Now, ticket, _effects);
            Execute();
        }

        try
        {
            return await verdict.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            Leave(ticket);
            throw;
        }
    }

    /// <summary>Waits until the ticket's participant responds again, or the ticket is refused.</summary>
    public async Task AwaitAsync(Ticket ticket, CancellationToken cancellationToken)
    {
        lock (_lock)
            _core.Suspect(Clock.Now, ticket.Participants[0]);
        await EnterAsync(ticket, cancellationToken).ConfigureAwait(false);
        Leave(ticket);
    }

    public void Finish(Ticket ticket, Transaction attempt, IReply? reply)
    {
        lock (_lock)
        {
            _core.Finish(Clock.Now, ticket, attempt, reply, _effects);
            Execute();
        }
    }

    public void Leave(Ticket ticket)
    {
        lock (_lock)
        {
            _waiting.Remove(ticket);
            _core.Leave(Clock.Now, ticket, _effects);
            Execute();
        }
    }

    // Runs under the lock, so everything that it starts continues on another thread.
    private void Execute()
    {
        foreach (var effect in _effects.Items)
        {
            if (effect.Outcome is ProbeDue due)
                _ = ProbeAsync(due);
            else if (effect.Outcome is Verdict verdict && _waiting.Remove(verdict.Ticket, out var waiting))
                waiting.SetResult(verdict);
        }

        _effects.Clear();
        if (_isTicking || _core.IsIdle)
            return;
        _isTicking = true;
        _ = TickAsync();
    }

    private async Task ProbeAsync(ProbeDue due)
    {
        // A probe that fails counts as unanswered. Otherwise none would follow it.
        var asked = Task.Run(() => probe(due));
        await ((Task)asked).ConfigureAwait(ConfigureAwaitOptions.ForceYielding | ConfigureAwaitOptions.SuppressThrowing);
        var (hasResponded, fault) = asked.IsCompletedSuccessfully ? await asked.ConfigureAwait(false) : default;
        lock (_lock)
        {
            _core.Probed(Clock.Now, due, hasResponded, fault, _effects);
            Execute();
        }
    }

    private async Task TickAsync()
    {
        while (true)
        {
            await Task.Delay(TickInterval).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            lock (_lock)
            {
                if (ended.IsCompleted)
                {
                    EndAll();
                    return;
                }

                _core.Tick(Clock.Now, _effects);
                Execute();
                if (!(_isTicking = !_core.IsIdle))
                    return;
            }
        }
    }

    private void EndAll()
    {
        foreach (var (ticket, waiting) in _waiting)
        {
            _core.Leave(Clock.Now, ticket, _effects);
            waiting.SetResult(null);
        }

        _waiting.Clear();
        _effects.Clear();
        _isTicking = false;
    }
}
