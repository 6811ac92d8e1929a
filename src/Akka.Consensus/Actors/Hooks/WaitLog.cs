using Akka.Consensus.Core.Members;
using Akka.Event;

namespace Akka.Consensus.Actors.Hooks;

/// <summary>Logs why a node with a name is not in a group yet: once for each reason, and only if it persists.</summary>
internal sealed class WaitLog(ILoggingAdapter log)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    // Nodes are added within seconds in a normal start, which must not suggest disaster recovery.
    private static readonly TimeSpan LongWait = TimeSpan.FromSeconds(30);

    private (string? Reason, TimeSpan Since) _present;
    private string? _said;
    private bool _hasSuggestedRecovery;

    public void Watch(TimeSpan now, string? reason)
    {
        if (reason != _present.Reason)
            _present = (reason, now);
        else if (reason is not null && reason != _said && now - _present.Since >= Patience)
            log.Info("This node is in no group yet. {0}", _said = reason);
        else if (reason == Bootstrap.WaitsToBeAdded && !_hasSuggestedRecovery && now - _present.Since >= LongWait)
            SuggestRecovery();
    }

    private void SuggestRecovery()
    {
        _hasSuggestedRecovery = true;
        log.Warning("This node has waited {0:0} s to be added to the group. If a majority of the voters is permanently lost, see "
            + "`akka-consensus recover --help`.", LongWait.TotalSeconds);
    }
}
