using Akka.Actor;
using Akka.Persistence;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>Writes each message to the application's journal, and replies when it is stored.</summary>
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
