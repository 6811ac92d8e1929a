using System.Collections.Concurrent;
using System.Collections.Immutable;
using Akka.Consensus.Actors;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Serialization;

namespace Akka.Consensus.Transactions.Runtime;

/// <summary>The calls of <c>ExecuteAsync</c> that have not returned. Thread-safe.</summary>
internal sealed class ActiveCalls
{
    // Most calls return sooner, and would only crowd the list.
    private static readonly TimeSpan MinAge = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<Call, bool> _calls = [];

    /// <summary>Lists a call until the result is disposed.</summary>
    public Call Add(TransactionId id, CommitProtocol protocol, ImmutableArray<string> participants)
    {
        var call = new Call(this, id, protocol, participants);
        _calls[call] = true;
        return call;
    }

    /// <summary>The oldest first. There is one more than a list may have, which shows that it is truncated.</summary>
    /// <param name="process">This process's address.</param>
    public List<TransactionStatus> List(string process) =>
    [
        .. _calls.Select(entry => entry.Key).Where(call => Clock.Now - call.Since >= MinAge).OrderBy(call => call.Since)
            .Take(ActiveTransactions.MaxItems + 1).Select(call => call.StatusAt(process)),
    ];

    /// <summary>One call.</summary>
    internal sealed class Call(ActiveCalls owner, TransactionId id, CommitProtocol protocol, ImmutableArray<string> participants)
        : IDisposable
    {
        public TimeSpan Since { get; } = Clock.Now;

        /// <summary>Whether it waits for the voters, and not for admission or for receipts.</summary>
        public bool IsAttempting { get; set; }

        /// <summary>The attempt that is under way; null for none.</summary>
        public Transaction? Attempt { get; set; }

        /// <summary>It has the id of its present attempt, so that both are shown as one transaction.</summary>
        public TransactionStatus StatusAt(string process) => new(Attempt?.Id ?? id, protocol, process,
            IsAttempting ? TransactionStatus.Attempting : TransactionStatus.Waiting, Clock.Now - Since,
            PlainText.Shorten(string.Join(", ", participants), TransactionStatus.MaxAwaitedLength));

        public void Dispose() => owner._calls.TryRemove(this, out _);
    }
}
