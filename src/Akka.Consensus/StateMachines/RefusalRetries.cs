using Akka.Consensus.Core;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Locks.Session;

namespace Akka.Consensus;

/// <summary>Decides how long one call repeats a command or a query that is refused. Not thread-safe.</summary>
/// <remarks>
/// A group that is still starting refuses a call in the same way as one that is configured wrongly, and no amount of time tells them apart.
/// So before the caller is told to change its configuration, the group's status must show that nothing is pending.
/// </remarks>
/// <param name="session">Asks for the status.</param>
/// <param name="machine">The state machine, and the version that the call needs.</param>
/// <param name="begun">When the call began.</param>
/// <param name="limit">The call's timeout.</param>
internal sealed class RefusalRetries(SessionClient session, MachineAddress machine, TimeSpan begun, TimeSpan limit)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private readonly TimeSpan _firstRefusal = session.Runtime.Now;
    private bool _isLastTry;

    private bool HasTime => session.Runtime.Now - begun < limit;

    // From the first refusal, because a new group's first answer may take any time.
    private bool HasPatience => HasTime && session.Runtime.Now - _firstRefusal < session.Settings.RequestTimeout;

    /// <summary>Pauses before the next try, or returns false if the refusal is the call's result.</summary>
    /// <exception cref="ConsensusUnavailableException">The group has not become ready within the call's timeout.</exception>
    public async Task<bool> WaitAsync(Refusal reason, CancellationToken cancellationToken)
    {
        var isRepeated = reason switch
        {
            Refusal.Busy => HasTime,

            // A leader that cannot answer hands over.
            Refusal.Stopped => HasPatience,
            Refusal.NotInstalled when session.Runtime.Now - begun < session.Settings.RequestTimeout => true,
            Refusal.NotInstalled or Refusal.Version => HasPatience || await MayPassAsync(reason, cancellationToken).ConfigureAwait(false),
            _ => false,
        };
        if (isRepeated)
            await session.Runtime.DelayAsync(Pause, cancellationToken).ConfigureAwait(false);
        return isRepeated;
    }

    private async Task<bool> MayPassAsync(Refusal reason, CancellationToken cancellationToken)
    {
        if (_isLastTry)
            return false;
        var status = await session.StatusAsync(timeout: null, cancellationToken).ConfigureAwait(false);
        if (FindPending(status, reason) is { } pending)
        {
            return HasTime ? true : throw new ConsensusUnavailableException(
                $"The state machine '{machine.Name}' is not ready yet, and nothing was applied. {pending}");
        }

        // The group may have become ready between the refusal and the status.
        return _isLastTry = true;
    }

    private string? FindPending(StatusAnswer status, Refusal reason)
    {
        return reason == Refusal.Version && status.Voters.All(MayHaveVersion)
            ? $"Version {machine.Version} takes effect when every voter has reported it. Try again."
            : null;

        bool MayHaveVersion(VoterStatus voter) =>
            status.Machines.FirstOrDefault(r => r.Node == voter.Node && r.Name == machine.Name) is { } report
                ? report.Version >= machine.Version
                : voter.IsHeard;
    }
}
