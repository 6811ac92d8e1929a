using Akka.Consensus.Core.SinglePaxos;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.AtomicCommit.PaxosCommit;

/// <summary>Encodes a vote as the value of a Paxos instance: "prepared", or "aborted" with the reason.</summary>
internal static class VoteValue
{
    private const string Aborted = "aborted:";

    private static readonly Value Yes = Value.Of("prepared");

    /// <summary>The value of a vote.</summary>
    public static Value Of(Vote vote, string? reason) => vote == Vote.No ? ToAbort(reason ?? "") : Yes;

    /// <summary>The value that aborts. Truncates a long reason, because one message contains a value for each participant.</summary>
    public static Value ToAbort(string reason) => Value.Of(Aborted + PlainText.Shorten(reason, Transaction.MaxReasonLength));

    /// <summary>Whether the value says that the participant is prepared.</summary>
    public static bool IsPrepared(Value value) => value.Equals(Yes);

    /// <summary>The reason for an abort.</summary>
    public static string ReasonOf(Value value) => value.ToString()[Aborted.Length..];

    /// <summary>The common name of a transaction's instances. Transactions with the same id have different names.</summary>
    public static string NameOf(Transaction transaction) => transaction.GetUniqueName();

    /// <summary>The name of the instances in an acceptor's answer; null for other messages.</summary>
    public static string? NameIn(IMessage answer) => answer switch
    {
        Promise { Instances: [var first, ..] } => first.Instance.Name,
        Accepted { Instances: [var first, ..] } => first.Name,
        Reject { Instances: [var first, ..] } => first.Instance.Name,
        Concluded concluded => concluded.Name,
        _ => null,
    };

    /// <summary>The id in the name of a transaction's instances.</summary>
    public static TransactionId IdIn(string name) => new(name[..Math.Max(0, name.LastIndexOf('#'))]);

    /// <summary>The instance of a participant.</summary>
    public static InstanceId InstanceOf(Transaction transaction, string participant) => new(NameOf(transaction), participant);

    /// <summary>The instances of all participants.</summary>
    public static InstanceId[] InstancesOf(Transaction transaction)
    {
        var instances = new InstanceId[transaction.Participants.Length];
        for (var i = 0; i < instances.Length; i++)
            instances[i] = InstanceOf(transaction, transaction.Participants[i]);
        return instances;
    }
}
