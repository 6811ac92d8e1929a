using Akka.Actor;
using Akka.Consensus.Core.Downing;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Locks.Session;

namespace Akka.Consensus.Clustering.Downing;

/// <summary>
/// Keeps a description of each member in the log, where operators can read it without reaching the application. Each is a lock named
/// <c>PUBLISHER/NUMBER/MEMBER</c>. The value of a held lock cannot change, so a new description gets a new number.
/// </summary>
/// <param name="client">The session that holds the locks.</param>
/// <param name="publisher">The uid of this member.</param>
internal sealed class ViewPublisher(SessionClient client, int publisher) : UntypedActor
{
    private readonly Dictionary<(string Id, string Value), (CancellationTokenSource Drop, Task Ended)> _held = [];
    private long _number;

    protected override void OnReceive(object message)
    {
        if (message is not View view)
            return;
        var wanted = view.Members.Select(member => (member.Id, Value: member.ToValue())).ToHashSet();
        foreach (var entry in wanted.Where(entry => !_held.ContainsKey(entry)))
        {
            var drop = new CancellationTokenSource();
            var request = new Acquire($"{ClusterLocks.ViewPrefix}{publisher}/{++_number}/{entry.Id}", Waits: true);
            _held[entry] = (drop, ReservedLock.HoldAsync(client, request, entry.Value, granted: _ => { }, drop.Token));
        }

        Drop(_held.Where(held => !wanted.Contains(held.Key) || held.Value.Ended.IsCompleted).Select(held => held.Key));
    }

    protected override void PostStop() => Drop(_held.Keys);

    private void Drop(IEnumerable<(string, string)> entries)
    {
        foreach (var entry in entries.ToList())
        {
            _held[entry].Drop.Cancel();
            _held.Remove(entry);
        }
    }

    /// <summary>What to publish; empty while another member does it.</summary>
    public sealed record View(List<PublishedMember> Members) : INoSerializationVerificationNeeded, Event.IDeadLetterSuppression;
}
