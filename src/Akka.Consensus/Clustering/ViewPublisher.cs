using Akka.Consensus.Core.Downing;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Locks.Session;

namespace Akka.Consensus.Clustering;

/// <summary>
/// Keeps a description of each member in the log, where operators can read it without reaching the application. Each is a lock named
/// <c>PUBLISHER/NUMBER/MEMBER</c>. The value of a held lock cannot change, so a new description gets a new number. Not thread-safe.
/// </summary>
/// <param name="publisher">The uid of this member.</param>
internal sealed class ViewPublisher(long publisher)
{
    private readonly Dictionary<(string Id, string Value), (CancellationTokenSource Drop, Task Ended)> _held = [];
    private long _number;

    public void Publish(SessionClient client, List<PublishedMember> members)
    {
        var wanted = members.Select(member => (member.Id, Value: member.ToValue())).ToHashSet();
        foreach (var entry in wanted.Where(entry => !_held.ContainsKey(entry)))
        {
            var drop = new CancellationTokenSource();
            var request = new Acquire($"{ClusterLocks.ViewPrefix}{publisher}/{++_number}/{entry.Id}", Waits: true);
            _held[entry] = (drop, ReservedLock.HoldAsync(client, request, entry.Value, granted: _ => { }, drop.Token));
        }

        Drop(_held.Where(held => !wanted.Contains(held.Key) || held.Value.Ended.IsCompleted).Select(held => held.Key));
    }

    public void Withdraw() => Drop(_held.Keys);

    private void Drop(IEnumerable<(string, string)> entries)
    {
        foreach (var entry in entries.ToList())
        {
            _held[entry].Drop.Cancel();
            _held.Remove(entry);
        }
    }
}
