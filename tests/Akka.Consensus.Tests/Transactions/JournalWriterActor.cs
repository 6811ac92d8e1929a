using Akka.Actor;
using Akka.Persistence;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>Writes what it is told into the application's journal, and says when it is there.</summary>
internal sealed class JournalWriterActor(string persistenceId) : UntypedPersistentActor
{
    public override string PersistenceId => persistenceId;

    protected override void OnCommand(object message)
    {
        var sender = Sender;
        Persist(message, _ => sender.Tell("written"));
    }

    protected override void OnRecover(object message)
    {
    }
}
