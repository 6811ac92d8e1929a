namespace Akka.Consensus.Core.SinglePaxos;

/// <summary>The acceptor promised to refuse every lower ballot in these instances.</summary>
internal record Promised(Ballot Ballot, IReadOnlyList<InstanceId> Instances) : IEvent;

/// <summary>The acceptor accepted these values, and so promised the ballot too.</summary>
internal record Voted(Ballot Ballot, IReadOnlyList<Proposal> Proposals) : IEvent;

/// <summary>These instances are no longer needed: the acceptor drops them.</summary>
internal sealed record Forgotten(IReadOnlyList<InstanceId> Instances) : ICleanup;

/// <summary>All that an acceptor stores about an instance.</summary>
/// <param name="Instance">The instance.</param>
/// <param name="Promised">Lower ballots are refused.</param>
/// <param name="Accepted">The last vote; null if there is none.</param>
internal readonly record struct InstanceState(InstanceId Instance, Ballot Promised, Vote? Accepted);

/// <summary>The whole state of the acceptor. It replaces all earlier events.</summary>
internal sealed record AcceptorCheckpoint(IReadOnlyList<InstanceState> Instances) : ICheckpoint;

/// <summary>The proposer may use rounds up to this one. Stored before the first of them is sent.</summary>
internal sealed record RoundsReserved(long Round) : ICheckpoint;

/// <summary>Values that the learner knows to be chosen.</summary>
internal sealed record Learned(IReadOnlyList<Proposal> Values) : IEvent;

/// <summary>The acceptor has copied these votes from another. Each is higher than its own.</summary>
internal sealed record VotesCopied(IReadOnlyList<AcceptedState> Votes) : IEvent;

/// <summary>The acceptor has every value that may have been chosen before this configuration, and so may vote in it.</summary>
internal sealed record VotesMerged(long Configuration) : IEvent;
