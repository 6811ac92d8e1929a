using Akka.Event;

namespace Akka.Consensus.Actors.Hooks;

/// <summary>Logs why a node with a name is not in a group yet: once for each reason, and only if it persists.</summary>
internal sealed class WaitLog(ILoggingAdapter log)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    private (string? Reason, TimeSpan Since) _present;
    private string? _said;

    public void Watch(TimeSpan now, string? reason)
    {
        if (reason != _present.Reason)
            _present = (reason, now);
        else if (reason is not null && reason != _said && now - _present.Since >= Patience)
            log.Info("This node is in no group yet. {0}", _said = reason);
    }
}
