using Akka.Actor;
using Akka.Persistence;

namespace Akka.Consensus.Transactions;

/// <summary>Reads a range of events through the protocol that every journal plugin has, and stops.</summary>
internal sealed class JournalRangeActor(TaskCompletionSource<List<object>> result) : UntypedActor
{
    /// <summary>The longest wait for the next event, as in Akka's recovery by default.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly List<object> _events = [];

    public static Task<List<object>> ReadAsync(ExtendedActorSystem system, string plugin, string persistenceId, long first, long last)
    {
        var journal = Persistence.Persistence.Instance.Apply(system).JournalFor(plugin);
        var events = new TaskCompletionSource<List<object>>(TaskCreationOptions.RunContinuationsAsynchronously);
        var reader = system.SystemActorOf(Props.Create<JournalRangeActor>(events).WithDeploy(Deploy.Local));
        journal.Tell(new ReplayMessages(first, last, long.MaxValue, persistenceId, reader), reader);
        return events.Task;
    }

    protected override void PreStart() => SetReceiveTimeout(Timeout);

    protected override void PostStop() => result.TrySetException(new TimeoutException("The journal did not respond."));

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case ReplayedMessage replayed:
                _events.Add(replayed.Persistent.Payload);
                return;
            case RecoverySuccess:
                result.SetResult(_events);
                break;
            case ReplayMessagesFailure failure:
                result.SetException(failure.Cause);
                break;
        }

        Context.Stop(Self);
    }
}
