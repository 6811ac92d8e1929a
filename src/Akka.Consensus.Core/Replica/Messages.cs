using Akka.Consensus.Core.Members;

namespace Akka.Consensus.Core.Replica;

// Between the proposer and the learner of one node; never on the wire. The learner reports with Applied what it has applied.

/// <summary>The proposer asks its learner for the full state to watch, and for later changes.</summary>
internal sealed record Subscribe : IMessage;

/// <summary>The learner has started. It has lost all earlier requests.</summary>
internal sealed record LearnerStarted : IMessage;

/// <summary>The learner cannot apply the next entry in this incarnation. It says so at each tick.</summary>
internal sealed record LearnerHalted : IMessage;

/// <summary>The learner's last attempt to take a snapshot has failed. It says so at each tick.</summary>
internal sealed record SnapshotFailed : IMessage;

/// <summary>Asks the learner to answer a client, once it has applied the log up to an index.</summary>
/// <param name="At">The index.</param>
/// <param name="Asked">The client's message.</param>
/// <param name="Number">The number of the request. <see cref="LearnerDone"/> repeats it.</param>
internal sealed record AnswerClient(LogIndex At, ClientMessage Asked, long Number) : IMessage;

/// <summary>The node has lost its leader, so the queries that wait at its learner may see no further change.</summary>
internal sealed record ReleaseQueries : IMessage;

/// <summary>The learner reminds itself to answer more clients, after the messages that arrived before this one.</summary>
internal sealed record AnswerMore : IMessage;

/// <summary>The learner has finished a request for a client.</summary>
internal sealed record LearnerDone(long Number) : IMessage;

/// <summary>The learner has applied a membership. It says so before it reports the entries as applied.</summary>
internal sealed record MembershipApplied(Membership Membership) : IMessage;
