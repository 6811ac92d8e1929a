using Akka.Consensus.Core.Downing;
using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Core.Client;

// What the client sends, when, and to which node.
internal partial class LockClient
{
    /// <summary>Sends everything that is due.</summary>
    public void Flush(TimeSpan now, Effects effects)
    {
        if (_session is null)
            Open(now, effects);
        else
            SendRequests(now, effects);
        CloseDeadSessions(now, effects);
        if (_queries.Send(now, RoleAddress.Proposer(_target), effects))
            _target = AnyNode;
    }

    /// <summary>Closes another client's session as lost. Safe only if that client can no longer act under its locks.</summary>
    public void CloseOther(SessionId session, ClientSecret itsSecret) => _dead.Add(session, itsSecret);

    /// <summary>
    /// If any node would do, prefers the one that has just answered: while nodes are down, a wrong guess may make the session expire.
    /// </summary>
    private void Prefer(RoleAddress answering)
    {
        if (_target == AnyNode)
            _target = answering.Node;
    }

    /// <summary>There is no leader. This is usually short, as during a leadership transfer, so ask again soon.</summary>
    private void RetryBy(TimeSpan at)
    {
        _operations.Requests.RetryBy(at);
        _queries.RetryBy(at);
        _opener.RetryBy(at);
        _dead.RetryBy(at);
    }

    /// <summary>The leader refused something. Keep-alives and queries continue, because they add nothing to the log.</summary>
    private void BackOff(TimeSpan now, int taken)
    {
        if (!backoff.Refuse(now, taken))
            return;
        _operations.Requests.Defer(backoff.Until);
        _opener.Refuse(backoff.Until);
    }

    private void Open(TimeSpan now, Effects effects)
    {
        if (_isClosing || _operations.Count == 0)
            return;
        var isOverdue = _opener.IsAwaited;
        if (_opener.Next(now, _operations.AreForOperators) is not { } command)
            return;
        if (isOverdue)
            _target = AnyNode;
        effects.Send(RoleAddress.Proposer(_target), Commands([.. _dead.Take(now), command]));
    }

    /// <summary>Ends lost sessions, whether or not a new one is opened, so that other clients need not wait for their locks.</summary>
    private void CloseDeadSessions(TimeSpan now, Effects effects)
    {
        if (backoff.IsBackingOff(now))
            return;
        var isOverdue = _dead.IsAwaited;
        var commands = _dead.TakeDue(now);
        if (commands.Count == 0)
            return;
        if (isOverdue && _session is null)
            _target = AnyNode;
        effects.Send(RoleAddress.Proposer(_target), Commands(commands));
    }

    private void SendRequests(TimeSpan now, Effects effects)
    {
        if (!_isClosing)
        {
            _operations.AskAcquires();
            _operations.AskCommands(now, effects);
        }

        if (_operations.Requests.IsOverdue(now) || _session!.IsOverdue(now))
            _target = AnyNode;
        var to = RoleAddress.Proposer(_target);

        // Closing the session releases its locks as if in time. So first the group must confirm which ones were lost.
        if (_isClosing && !_operations.HasUnconfirmedLosses && now >= _closeAt && !backoff.IsBackingOff(now))
        {
            _closeAt = now + settings.RetryInterval;
            effects.Send(to, Commands([new CloseSession(self, _session!.Session) { Secret = secret }]));
        }

        var commands = new List<Command>();
        var bytes = 0;
        foreach (var command in backoff.IsBackingOff(now) ? [] : _operations.Requests.TakeDue(now, backoff.InFlightLimit))
        {
            if (commands.Count > 0 && bytes + command.Size > settings.MaxMessageBytes)
            {
                effects.Send(to, Commands(commands));
                commands = [];
                bytes = 0;
            }

            commands.Add(command);
            bytes += command.Size;
        }

        if (commands.Count > 0)
            effects.Send(to, Commands(commands));
        if (_session!.Next(now, self, _operations.Waiting) is not { } keepAlive)
            return;
        effects.Send(to, keepAlive with { Secret = secret });

        // While no election succeeds, the other nodes know no leader to forward it to, but the last one may still acknowledge it.
        var isLate = now - _session.HeardAt > settings.KeepAliveInterval + 3 * settings.RetryInterval;
        if (isLate && _session.HeardBy is { } last && last != _target)
            effects.Send(RoleAddress.Proposer(last), keepAlive with { Secret = secret });
    }

    private ClientCommands Commands(IReadOnlyList<Command> commands) => new(self, commands)
    {
        Secret = secret,
        Operator = commands.Any(NeedsOperatorSecret) ? settings.OperatorSecret : default,
    };

    private static bool NeedsOperatorSecret(Command command) => command is OpenSession { IsOperators: true }
        || (command is SessionRequest { Body: var body } && (body.IsForOperators || ClusterLockGuard.IsRemovalRequest(body)));
}
