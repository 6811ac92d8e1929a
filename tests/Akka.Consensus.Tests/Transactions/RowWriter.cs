using Akka.Actor;
using Akka.Consensus.Transactions;
using Akka.Persistence;
using Akka.Persistence.Journal;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>Writes each array as one atomic write, and answers when it is stored. It attaches itself as a participant does.</summary>
public sealed class RowWriter(string id, bool isDirect) : UntypedPersistentActor
{
    private readonly List<object> _events = [];

    public override string PersistenceId => id;

    protected override void PreStart()
    {
        if (isDirect)
            DirectJournal.Attach(Context.System, this);
    }

    protected override void OnRecover(object message)
    {
        if (message is not RecoveryCompleted)
            _events.Add(message);
    }

    protected override void OnCommand(object message)
    {
        switch (message)
        {
            case object[] events:
                var (sender, next) = (Sender, 0);
                PersistAllAsync(events, stored =>
                {
                    _events.Add(stored);
                    if (!ReferenceEquals(stored, events[next++]))
                        sender.Tell("out of order");
                    else if (next == events.Length)
                        sender.Tell("stored");
                });
                break;
            case "defer":
                DeferAsync(Sender, asker => asker.Tell("stored"));
                break;
            case "write behind a deferred handler":
                var caller = Sender;
                PersistAsync("first", _ => PersistAsync("second", _ => caller.Tell("stored")));
                Self.Tell("defer", ActorRefs.Nobody);
                break;
            case GetJournal:
                Sender.Tell(Journal);
                break;
            case Fail:
                throw new InvalidOperationException("asked to fail");
            default:
                Sender.Tell(_events.ToArray());
                break;
        }
    }

    public sealed record GetJournal;

    /// <summary>Stores a <see cref="PayIn"/> as a tagged <see cref="Move"/>.</summary>
    public sealed class Adapter : IWriteEventAdapter
    {
        public string Manifest(object evt) => "unused";

        public object ToJournal(object evt) => new Tagged(new Move(((PayIn)evt).Account, ((PayIn)evt).Amount), ["paid"]);
    }
}
