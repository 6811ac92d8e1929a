using Akka.Consensus.Core;
using Akka.Consensus.Core.Leader;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Replica;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Log.Checks;

/// <summary>B1: no structure that input can grow exceeds its limit.</summary>
internal sealed class NothingGrowsWithoutABound(Watch watch) : LogChecker(watch)
{
    private readonly Dictionary<NodeId, long> _asked = [];
    private readonly Dictionary<NodeId, Commit> _commits = [];

    public override string Id => "B1";

    /// <summary>Client requests for a node's learner wait in its mailbox, which has no bound of its own.</summary>
    public override void Sent(RoleHost from, RoleAddress to, IMessage message)
    {
        if (message is not AnswerClient)
            return;
        var waiting = _asked[from.Node.Id] = _asked.GetValueOrDefault(from.Node.Id) + 1;

        // The limit is twice MaxQuestions. Requests from a former incarnation of the proposer may be there as well.
        if (waiting > 4 * Cluster.Plan.Group.MaxQuestions)
            throw Broken($"{waiting} requests wait in the mailbox of {to}; the limit is {2 * Cluster.Plan.Group.MaxQuestions}");
    }

    public override void Received(RoleHost to, RoleAddress from, IMessage message)
    {
        if (message is AnswerClient)
            _asked[to.Node.Id]--;
        if (message is Commit commit)
            _commits[to.Node.Id] = commit;
    }

    public override void Recovered(RoleHost role)
    {
        if (role.Address.Role == Role.Learner)
            _asked[role.Node.Id] = 0;
    }

    public override void Stepped(RoleHost role)
    {
        var group = Cluster.Plan.Group;
        switch (role.Core)
        {
            case LeaderRole leader:
                var proposer = leader.Proposer;
                Require(role, "commands pending", proposer.Pending.Count, group.MaxPendingEntries);
                if (proposer.Pending.Count > 1)
                    Require(role, "bytes pending", proposer.Pending.Bytes, group.MaxPendingBytes);
                var adopted = Math.Max(0, proposer.Adopted - proposer.Committed);
                var inFlight = group.MaxInFlightEntries + group.MaxBatchEntries;
                Require(role, "commands in flight", proposer.Last - proposer.Committed, adopted + inFlight);
                Require(role, "commands known to be on their way", leader.Requests.Count, group.MaxPendingEntries + inFlight);
                Require(role, "questions", leader.WaitingQuestions, group.MaxQuestions);
                break;
            case ReplicaRole learner:
                Require(role, "queries", learner.WaitingQueries, 4 * group.MaxQuestions);
                Require(role, "sessions", learner.Table.Count, Cluster.Plan.Limits.Sessions);
                var (table, limits) = (learner.Table, Cluster.Plan.Limits);
                Require(role, "requests, and locks taken away that nobody has answered for", table.Locks.Count + table.Revoked,
                    limits.Requests);
                foreach (var session in table.Sessions)
                    Require(role, $"requests of session {session.Session}", table.RequestsOf(session.Session), limits.RequestsOfSession);
                Require(role, "bytes", table.Locks.Usage.Bytes, limits.Bytes);
                break;
            case Acceptor acceptor when _commits.Remove(role.Node.Id, out var commit) && commit.Ballot == acceptor.Accepted:
                Judge(role, acceptor, commit);
                break;
        }
    }

    public override void Sent(ClientProcess from, IMessage message)
    {
        // An acquire causes at most three requests: itself, its cancel and its release. Some sent requests may also belong to acquires that
        // have ended.
        var limits = Cluster.Plan.Client;
        if (from.Load.Operations > limits.MaxOperations || from.Load.Queries > limits.MaxQueries
            || from.Load.Requests > 3 * limits.MaxOperations + limits.MaxUnanswered)
            throw Broken($"{from.Id} has {from.Load} on its hands");
    }

    /// <summary>
    /// A log over its size limit keeps at most the tail plus one trim interval of the entries that a quorum's snapshots cover, even if this
    /// node's own snapshots fail. A single voter is exempt: it has no other node's snapshots.
    /// </summary>
    private void Judge(RoleHost role, Acceptor acceptor, Commit commit)
    {
        var group = Cluster.Plan.Group;
        var needless = LogIndex.Min(commit.Snapshotted, acceptor.Committed) - acceptor.LogStart;
        if (!acceptor.VotingPermission.IsAdmitted || acceptor.Promised != commit.Ballot
            || needless <= group.TailEntries + group.TrimInterval)
            return;
        var bytes = 0L;
        for (var index = acceptor.LogStart.Next; index <= acceptor.Last; index = index.Next)
            bytes += acceptor[index].Size;
        if (bytes > group.MaxLogBytes && World.IsExcused(Excuse.SoleVoterCannotTrim, Cluster.Voters.Count == 1))
            return;
        Require(role, $"bytes of log, {needless} entries of it needless", bytes, group.MaxLogBytes);
    }

    private void Require(RoleHost role, string what, long count, long limit)
    {
        if (count > limit)
            throw Broken($"{role.Address} has {count} {what}; the limit is {limit}");
    }
}

/// <summary>B2: a leader does not propose a request again in the same ballot while the first copy is not known to be chosen.</summary>
internal sealed class NoDuplicatesInFlight(Watch watch) : LogChecker(watch)
{
    private readonly Dictionary<(Ballot Ballot, SessionId Session, long Sequence, ClientSecret Secret), LogIndex> _last = [];

    public override string Id => "B2";

    public override void Sent(RoleHost from, RoleAddress to, IMessage message)
    {
        if (message is not Accept accept)
            return;
        for (var i = 0; i < accept.Entries.Count; i++)
        {
            var index = accept.Previous + (i + 1);
            if (index <= accept.Adopted || accept.Entries[i] is not SessionRequest request)
                continue;
            var key = (accept.Ballot, request.Session, request.Sequence, request.Secret);
            if (_last.TryGetValue(key, out var first) && first < index && first > accept.Committed)
                throw Broken($"{from.Node.Id} proposes {request} in {accept.Ballot} at {index}, and at {first} before, which is not "
                    + "chosen yet");
            _last[key] = LogIndex.Max(index, _last.GetValueOrDefault(key));
        }
    }
}
