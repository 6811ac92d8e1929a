namespace Akka.Consensus.Core.SinglePaxos;

// Single-decree Paxos, as in Lamport, "Paxos Made Simple" (2001), §2: one value for each instance, and no leader. Instances
// share messages and journal rows.
//
//   request   client --Decide, Read--> learner of any node --Decided, Undecided--> client
//             learner --Propose, Find--> proposer on its node              if it does not know the value
//   phase 1   proposer --Prepare--> acceptors --Promise--> proposer        the proposer takes the accepted value of the highest ballot;
//                                                                          if none is accepted, its own
//   phase 2   proposer --Accept--> acceptors --Accepted--> proposer        chosen when a quorum has accepted
//   learning  proposer --Chosen--> every learner
//   refusal   acceptor --Reject--> proposer                                a higher ballot is promised: the proposer retries above it
//   reading   proposer --GetVotes--> acceptors --Report--> proposer        whether a value may be chosen, without a ballot
//   merging   acceptor --FetchVotes--> former acceptors --VotesPage--> acceptor   before it votes in a new configuration
//   backup    client --ListVotes--> acceptors --VotesListed--> client

/// <summary>Phase 1a: asks for a promise to refuse every lower ballot in these instances.</summary>
internal sealed record Prepare(Ballot Ballot, IReadOnlyList<InstanceId> Instances) : IMessage;

/// <summary>A value that an acceptor accepted, and the ballot in which it did so.</summary>
internal readonly record struct Vote(Ballot Ballot, Value Value);

/// <summary>The last vote of an acceptor in an instance.</summary>
/// <param name="Instance">The instance.</param>
/// <param name="Accepted">The vote; null if it has accepted nothing.</param>
internal readonly record struct AcceptedState(InstanceId Instance, Vote? Accepted);

/// <summary>Phase 1b: the promise, with the last vote in each instance.</summary>
internal sealed record Promise(Ballot Ballot, IReadOnlyList<AcceptedState> Instances) : IMessage;

/// <summary>A value for an instance.</summary>
internal readonly record struct Proposal(InstanceId Instance, Value Value);

/// <summary>Phase 2a: asks to accept these values.</summary>
internal sealed record Accept(Ballot Ballot, IReadOnlyList<Proposal> Proposals) : IMessage;

/// <summary>Phase 2b: the values of these instances are accepted and durable.</summary>
internal sealed record Accepted(Ballot Ballot, IReadOnlyList<InstanceId> Instances) : IMessage;

/// <summary>An instance in which a higher ballot is promised.</summary>
internal readonly record struct Refusal(InstanceId Instance, Ballot Promised);

/// <summary>The acceptor refuses the ballot in these instances.</summary>
internal sealed record Reject(Ballot Ballot, IReadOnlyList<Refusal> Instances) : IMessage;

/// <summary>A quorum read: asks for the last votes, without a ballot.</summary>
/// <param name="Number">Identifies the read. The reports repeat it.</param>
/// <param name="Instances">The instances.</param>
/// <param name="Configuration">Only acceptors that vote in this configuration answer.</param>
internal sealed record GetVotes(long Number, IReadOnlyList<InstanceId> Instances, long Configuration = 0) : IMessage;

/// <summary>The answer to <see cref="GetVotes"/>: the last votes, which are durable.</summary>
internal sealed record Report(long Number, IReadOnlyList<AcceptedState> Instances) : IMessage;

/// <summary>These values are chosen, for ever.</summary>
internal sealed record Chosen(IReadOnlyList<Proposal> Values) : IMessage;

/// <summary>
/// From a learner to the proposer on its node: get a value chosen. Propose this one unless another may be chosen already.
/// </summary>
internal sealed record Propose(InstanceId Instance, Value Value) : IMessage;

/// <summary>From a learner to the proposer on its node: find out which value is chosen.</summary>
/// <param name="Instance">The instance.</param>
/// <param name="Number">Rises with every question, so that the answer can tell which questions it covers.</param>
internal sealed record Find(InstanceId Instance, long Number) : IMessage;

/// <summary>
/// The answer to <see cref="Find"/>: nothing was chosen when this question was asked. Covers earlier questions about the instance too.
/// </summary>
internal sealed record Open(InstanceId Instance, long Number) : IMessage;

/// <summary>A client's request about one register.</summary>
/// <param name="Client">The client that asks.</param>
/// <param name="Number">The client's number for this request. A retry keeps it.</param>
/// <param name="Name">The register.</param>
internal abstract record RegisterRequest(ClientId Client, long Number, string Name) : NumberedRequest(Client, Number)
{
    public override bool IsSound => base.IsSound && RegisterLimits.IsName(Name);
}

/// <summary>Proposes a value, and asks which value is chosen.</summary>
internal sealed record Decide(ClientId Client, long Number, string Name, Value Value) : RegisterRequest(Client, Number, Name)
{
    public override bool IsSound => base.IsSound && Value.Length <= RegisterLimits.MaxValueBytes;
}

/// <summary>Asks which value is chosen.</summary>
internal sealed record Read(ClientId Client, long Number, string Name) : RegisterRequest(Client, Number, Name);

/// <summary>The chosen value, whichever client proposed it.</summary>
internal sealed record Decided(long Number, Value Value) : IReply;

/// <summary>Nothing was chosen when the client asked.</summary>
internal sealed record Undecided(long Number) : IReply;

/// <summary>The limits on registers are reached, so the value was not proposed.</summary>
internal sealed record NoMoreRegisters(long Number) : IReply;

/// <summary>Asks an acceptor for its last votes, if it no longer votes in any earlier configuration than this one.</summary>
/// <param name="Configuration">The configuration in which the sender is to vote.</param>
/// <param name="After">The last register of the previous page; empty for the first page.</param>
internal sealed record FetchVotes(long Configuration, string After) : IMessage;

/// <summary>The answer to <see cref="FetchVotes"/>.</summary>
/// <param name="Asked">The request.</param>
/// <param name="IsMerged">Whether the sender has merged for that configuration. Then its votes alone are enough.</param>
/// <param name="Votes">The next votes, ordered by register; empty after the last.</param>
internal sealed record VotesPage(FetchVotes Asked, bool IsMerged, IReadOnlyList<AcceptedState> Votes) : IMessage;

/// <summary>Asks the acceptor of a node for a page of its last votes, for a backup.</summary>
internal sealed record ListVotes(ClientId Client, long Number, NodeId Node, FetchVotes Page) : OperatorRequest(Client, Number)
{
    public override bool IsSound => base.IsSound && Node.IsSound && Command.IsInRange(Page.Configuration)
        && (Page.After.Length == 0 || RegisterLimits.IsName(Page.After));
}

/// <summary>The answer to <see cref="ListVotes"/>: the next votes; none after the last.</summary>
internal sealed record VotesListed(long Number, IReadOnlyList<AcceptedState> Votes) : IReply;
