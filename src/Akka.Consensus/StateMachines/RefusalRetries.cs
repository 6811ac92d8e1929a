using Akka.Consensus.Core;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Locks;
using Akka.Consensus.Locks.Session;

namespace Akka.Consensus;

/// <summary>Decides how long one call repeats a command or a query that is refused. Not thread-safe.</summary>
/// <remarks>
/// A group that is starting, or in a rollout, refuses a call in the same way as one that is configured wrongly, and no amount of time tells
/// them apart. So the caller is told to change its configuration only if neither this process nor a voter has the code that the call needs.
/// </remarks>
/// <param name="session">Asks for the status.</param>
/// <param name="machine">The state machine, and the version that the call needs.</param>
/// <param name="begun">When the call began.</param>
/// <param name="limit">The call's timeout.</param>
internal sealed class RefusalRetries(SessionClient session, MachineAddress machine, TimeSpan begun, TimeSpan limit)
{
    private const string Rollout = "If a deployment is under way, the call works when it has reached the voters.";

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private readonly TimeSpan _firstRefusal = session.Runtime.Now;
    private bool _isLastTry;

    /// <summary>Whether this process has the code that the call needs.</summary>
    public bool IsRegisteredHere { get; init; }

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
            Refusal.NotInstalled or Refusal.Retired when MapCatalog.IsMap(machine.Name) => HasPatience ? true : throw MapAwaitsUpgrade(),
            Refusal.NotInstalled when session.Runtime.Now - begun < session.Settings.RequestTimeout => true,

            // A leader that cannot answer hands over.
            Refusal.NotInstalled or Refusal.Version or Refusal.Stopped =>
                HasPatience || await MayPassAsync(reason, cancellationToken).ConfigureAwait(false),
            _ => false,
        };
        if (isRepeated)
            await session.Runtime.DelayAsync(Pause, cancellationToken).ConfigureAwait(false);
        return isRepeated;
    }

    private ConsensusUnavailableException MapAwaitsUpgrade() => new(
        $"The map '{machine.Name[MapCatalog.Prefix.Length..]}' is unavailable, and nothing was written. It does not exist yet, and the "
        + "group cannot create a map before every member has version 3.0 or later. Finish the upgrade. A stopped replica counts as a "
        + "member for 10 minutes, unless you remove it with `akka-consensus members remove`.");

    private async Task<bool> MayPassAsync(Refusal reason, CancellationToken cancellationToken)
    {
        if (_isLastTry)
            return false;
        var status = await session.StatusAsync(timeout: null, cancellationToken).ConfigureAwait(false);
        if (await FindPendingAsync(status, reason, cancellationToken).ConfigureAwait(false) is { } pending)
        {
            return HasTime ? true : throw new ConsensusUnavailableException(
                $"The state machine '{machine.Name}' is not ready yet, and nothing was applied. {pending}");
        }

        // The group may have become ready between the refusal and the status.
        return _isLastTry = true;
    }

    private async Task<string?> FindPendingAsync(StatusAnswer status, Refusal reason, CancellationToken cancellationToken)
    {
        var reports = status.Machines.Where(r => r.Name == machine.Name).ToList();
        var hasCode = IsRegisteredHere || reports.Exists(r => r.Version >= machine.Version);
        if (reason == Refusal.Version)
        {
            var mayHaveCode = hasCode || status.Voters.All(voter => voter.IsHeard && !reports.Exists(r => r.Node == voter.Node));
            return mayHaveCode ? $"Version {machine.Version} takes effect when every voter has reported it. Try again." : null;
        }

        if (reason == Refusal.Stopped)
        {
            var leader = reports.Find(r => r.Node == status.Leader.Node);
            var lacksCode = leader is { Condition: StateMachineCondition.Missing or StateMachineCondition.Outdated };
            return lacksCode && (IsRegisteredHere || reports.Exists(r => r.IsServing)) ? $"The leader lacks its code. {Rollout}" : null;
        }

        return hasCode || await IsKnownToAVoterAsync(status, cancellationToken).ConfigureAwait(false)
            ? $"The leader has not registered it. {Rollout} Otherwise, register it on every voter."
            : null;
    }

    /// <summary>Nobody reports a state machine before the leader has installed it, so each voter is asked.</summary>
    private async Task<bool> IsKnownToAVoterAsync(StatusAnswer status, CancellationToken cancellationToken)
    {
        // This version is never in effect, so the question does not reach the application's code.
        var address = (machine with { Version = StateMachineLimits.MaxVersion }).ToString();
        if (!StateMachineLimits.IsName(address))
            return false;
        foreach (var voter in status.Voters.Where(v => v.IsHeard))
        {
            var answer = await session.AskAsync<StateMachineQueryAnswer>(
                id => new StateMachineQuery(default, id, address, Step.NoCommand, IsLinearizable: false), Consistency.Eventual,
                timeout: null, cancellationToken, voter.Node).ConfigureAwait(false);
            if (answer.Answer is not NoSuchStateMachine { Reason: Refusal.NotInstalled })
                return true;
        }

        return false;
    }
}
