using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.PaxosCommit;
using Akka.Consensus.Core.AtomicCommit.Requests;
using Akka.Consensus.Core.AtomicCommit.ThreePhase;

namespace Akka.Consensus.Core.Authorization;

/// <summary>Where a message came from, as determined by the receiving actor. The sender named in the message is only a claim.</summary>
internal enum Origin
{
    /// <summary>Any other place.</summary>
    Elsewhere,

    /// <summary>A role of the receiving node itself.</summary>
    OwnNode,

    /// <summary>The node of the voter whose role the message claims as its sender.</summary>
    ItsVoter,

    /// <summary>The actor that the message claims as its sender, a participant of transactions.</summary>
    ItsParticipant,

    /// <summary>A client on a member of the cluster.</summary>
    AMember,
}

/// <summary>
/// Decides which messages a voter's role, or a participant of transactions, accepts. Thread-safe.
/// From outside the group it accepts clients' requests, and what a participant says about its own transactions. Only members of the cluster
/// may request transactions. A message from a voter's role must come from that voter's node. Without this check, anyone who can connect
/// could vote, or end a transaction, in another's name.
/// </summary>
internal static class SenderCheck
{
    /// <summary>Whether to accept a message.</summary>
    /// <param name="from">The claimed sender.</param>
    /// <param name="origin">The actual origin.</param>
    /// <param name="message">The message.</param>
    public static bool Passes(RoleAddress from, Origin origin, IMessage message) => message switch
    {
        CoordinatorRequest asked => asked.IsProven && origin is Origin.OwnNode or Origin.AMember,

        // It does not matter who forwards the message: it carries its client's secret.
        ClientMessage asked => asked.IsProven,
        _ => from.Role switch
        {
            Role.Client => false,
            Role.Participant => origin == Origin.ItsParticipant && IsOfParticipant(from.Name, message),
            _ => origin is Origin.OwnNode or Origin.ItsVoter,
        },
    };

    /// <summary>
    /// Whether a participant may send this message: it may only speak about transactions in which it takes part. (A transaction's nonce is
    /// known only to its participants and voters.)
    /// </summary>
    private static bool IsOfParticipant(string name, IMessage message) => message switch
    {
        Voted or ProposeVote or Acknowledged or NeedDecision or Decide or Unknown or PreCommit or PreCommitAcknowledged or StateReport
            or Preparing or Wound => ((ITransactionMessage)message).Transaction.Participants.Contains(name),
        Waiting or ReceiptReport => true,
        Frame => true, // its receiver checks each item
        _ => false,
    };
}
