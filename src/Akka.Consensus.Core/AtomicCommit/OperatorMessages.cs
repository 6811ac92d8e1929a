namespace Akka.Consensus.Core.AtomicCommit;

/// <summary>What an operator does with a transaction.</summary>
internal enum Resolution
{
    Show,
    Commit,
    Abort,

    /// <summary>Stops repeating the decision to the participants that do not respond.</summary>
    Abandon,
}

/// <summary>What a participant has said about a transaction.</summary>
internal enum Knowledge
{
    NoResponse,
    InDoubt,
    PreCommitted,
    Committed,
    Aborted,

    /// <summary>It has left the transaction as read-only, or may have forgotten it.</summary>
    NoRecord,
}

/// <summary>
/// An operator's request to one node. The node asks the participants, and replies with their answers to earlier requests. So the operator
/// repeats <see cref="Resolution.Show"/> until all have answered.
/// </summary>
internal sealed record ResolveTransaction(ClientId Client, long Number, NodeId Node, TransactionId Id, Resolution Action)
    : OperatorRequest(Client, Number)
{
    /// <summary>Whether to decide although some participant may know another decision.</summary>
    public bool IsForced { get; init; }

    /// <summary>Those of <see cref="TransactionReport.UnknownNodes"/> that a quorum has since confirmed not to be members.</summary>
    public IReadOnlyList<NodeId> LostNodes { get; init; } = [];

    public override bool IsSound =>
        base.IsSound && Node.IsSound && Id.IsSound && Enum.IsDefined(Action) && LostNodes.Count <= Transaction.MaxParticipants
        && LostNodes.All(node => node.IsSound);
}

internal sealed record ParticipantReport(string Name, Knowledge Knowledge);

/// <summary>What a node and the participants know of a transaction.</summary>
/// <param name="Number">The request.</param>
/// <param name="Serial">Identifies the transaction without its nonce, which is a secret.</param>
/// <param name="Decision">The decision; null if none of them knows it.</param>
/// <param name="Participants">Empty if the transaction is not in progress on that node.</param>
internal sealed record TransactionReport(long Number, SerialNumber Serial, Decision? Decision,
    IReadOnlyList<ParticipantReport> Participants) : IReply
{
    /// <summary>
    /// Nodes that the decision needs, and that the reporting node does not know. They belong to a former group, or the reporting node lags.
    /// If there are any, the participants were not asked, and nothing was decided.
    /// </summary>
    public IReadOnlyList<NodeId> UnknownNodes { get; init; } = [];

    /// <summary>Why an action is refused; null if it is allowed.</summary>
    public string? FindRefusal(Resolution action, bool isForced) => (action, Decision) switch
    {
        (Resolution.Commit, AtomicCommit.Decision.Abort) => "The transaction was aborted, so it cannot be committed.",
        (Resolution.Abort, AtomicCommit.Decision.Commit) => "The transaction was committed, so it cannot be aborted.",
        (Resolution.Abandon, null) => "The transaction is undecided. Commit or abort it first.",
        (Resolution.Commit or Resolution.Abort, null) when !isForced && FindRisk(action) is { } risk =>
            $"{risk} To decide anyway, check its data, and add --force.",
        _ => null,
    };

    private string? FindRisk(Resolution action) => Participants.Select(p => (p.Knowledge, action) switch
    {
        (Knowledge.NoResponse, _) => $"{p.Name} does not respond, and may know the decision. Start it if you can.",
        (Knowledge.NoRecord, Resolution.Commit) => $"{p.Name} has no record of the transaction: it has only read, or aborted long ago.",
        (Knowledge.PreCommitted, Resolution.Abort) =>
            $"{p.Name} is pre-committed, or has stacked later votes on this one, so the transaction may have been committed.",
        _ => null,
    }).FirstOrDefault(risk => risk is not null);
}
