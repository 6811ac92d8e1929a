using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Requests;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Serialization;

namespace Akka.Consensus.Transactions.Runtime;

/// <summary>The active transactions of the coordinators and participants in this process. Thread-safe.</summary>
internal sealed class ActiveTransactions : IExtension
{
    /// <summary>
    /// The maximum number of transactions shown for a participant, or for the coordinators of a node. The oldest are shown.
    /// </summary>
    public const int MaxItems = 500;

    private const int MaxKeyLength = 100;

    private readonly ConcurrentDictionary<string, IReadOnlyList<Entry>> _entries = new();

    private sealed record Entry(TransactionId Id, CommitProtocol Protocol, string State, TimeSpan Since, string Awaited,
        bool IsPrecautionary = false, string? Participant = null, QueueWait? Wait = null);

    /// <summary>The calls of this process. One that waits between its attempts is known to no coordinator or participant.</summary>
    public ActiveCalls Calls { get; } = new();

    /// <summary>Gets the instance of an ActorSystem.</summary>
    public static ActiveTransactions Get(ActorSystem system) => SystemExtension<ActiveTransactions>.Of(system, _ => new());

    /// <summary>
    /// Replaces the entries of a participant. The cost grows with the number of transactions, so do not call this for each message.
    /// </summary>
    /// <param name="name">The participant.</param>
    /// <param name="role">Its state, which is ahead of its journal.</param>
    /// <param name="unwritten">The events that the journal has not confirmed. Nobody has received a vote that is among them.</param>
    public void Update(string name, ParticipantRole role, IEnumerable<IEvent> unwritten)
    {
        if (role.IsSettled)
        {
            Forget(name);
            return;
        }

        var storing = unwritten.OfType<Prepared>().Select(vote => vote.Transaction.Id).ToHashSet();
        Update(name, [.. role.Branches.Where(b => b.State != BranchState.Done).OrderBy(b => b.Since).Take(MaxItems).Select(EntryOf)]);

        Entry EntryOf(Branch branch)
        {
            var (state, awaited) = !branch.IsInDoubt ? (NameOf(branch.State), "the application")
                : storing.Contains(branch.Transaction.Id) ? (TransactionStatus.StoringVote, "its journal")
                : (NameOf(branch.State), Shorten(branch.Awaited));
            return new Entry(branch.Transaction.Id, branch.Transaction.Protocol, state, branch.Since, awaited, Participant: branch.Name,
                Wait: role.FindWait(branch));
        }
    }

    /// <summary>
    /// Replaces the entries of a node's coordinators. The cost grows with the number of transactions, so do not call this for each message.
    /// </summary>
    public void Update(string name, IEnumerable<(Coordinator Coordinator, TimeSpan Since)> coordinators) =>
        Update(name, [.. coordinators.OrderBy(c => (c.Coordinator.IsPrecautionary, c.Since)).Take(MaxItems)
        .Select(c => new Entry(c.Coordinator.Transaction.Id, c.Coordinator.Transaction.Protocol, NameOf(c.Coordinator.Decision), c.Since,
            Shorten(string.Join(", ", c.Coordinator.Awaited)), c.Coordinator.IsPrecautionary))]);

    /// <summary>Removes the entries of a stopped participant or coordinator.</summary>
    public void Forget(string name) => _entries.TryRemove(name, out _);

    /// <summary>All active transactions, oldest first. Precautionary aborts are last, so they displace nothing from an answer.</summary>
    public IReadOnlyList<TransactionStatus> List() =>
    [
        .. from place in _entries
           from entry in place.Value
           orderby entry.IsPrecautionary, entry.Since
           select StatusOf(place.Key, entry),
    ];

    /// <summary>The oldest active transaction that is not <see cref="Coordinator.IsPrecautionary"/>; null if there is none.</summary>
    public TransactionStatus? Oldest =>
        _entries.Where(e => !e.Value[0].IsPrecautionary).Select(e => StatusOf(e.Key, e.Value[0])).MaxBy(t => t.Age);

    /// <summary>Describes the oldest transaction if it has reached an age; otherwise null.</summary>
    public string? DescribeStuck(TimeSpan age) => Oldest is { } oldest && oldest.Age >= age
        ? $"Transaction {oldest.Id} has been unfinished for {oldest.Age.TotalSeconds:0} s ({oldest.State} at {oldest.Place}). "
          + "Run akka-consensus transactions to see what it waits for."
        : null;

    private static TransactionStatus StatusOf(string place, Entry entry) =>
        new(entry.Id, entry.Protocol, place, entry.State, Clock.Now - entry.Since, entry.Awaited)
        {
            Participant = entry.Participant,
            Wait = entry.Wait is { Key: { } key } ? entry.Wait with { Key = ShortenKey(key) } : entry.Wait,
        };

    private static string ShortenKey(string key) => PlainText.Shorten(key, MaxKeyLength) + (key.Length > MaxKeyLength ? "..." : "");

    private void Update(string name, IReadOnlyList<Entry> entries)
    {
        if (entries.Count > 0)
            _entries[name] = entries;
        else
            Forget(name);
    }

    private static string Shorten(string awaited) => PlainText.Shorten(awaited, TransactionStatus.MaxAwaitedLength);

    private static string NameOf(BranchState state) => state switch
    {
        BranchState.Voting => "preparing",
        BranchState.Prepared => "in doubt",
        BranchState.PreCommitted => "pre-committed",
        _ => "finishing",
    };

    private static string NameOf(Decision? decision) => decision switch
    {
        Decision.Commit => "committed",
        Decision.Abort => "aborted",
        _ => "undecided",
    };
}
