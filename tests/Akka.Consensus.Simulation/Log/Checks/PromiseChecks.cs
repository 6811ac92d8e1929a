using Akka.Consensus.Core;
using Akka.Consensus.Core.Leader;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Simulation.Checks;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Log.Checks;

/// <summary>P1: a promise never decreases, neither the durable one nor the one that was sent, even across restarts.</summary>
internal sealed class PromisesNeverGoDown(Watch watch) : LogChecker(watch)
{
    private readonly Dictionary<Node, Ballot> _told = [];

    public override string Id => "P1";

    public override void Sent(RoleHost from, RoleAddress to, IMessage message)
    {
        if (message is not Promise promise)
            return;
        if (promise.Ballot < Told(from.Node))
            throw Broken($"{from.Node.Id} promises {promise.Ballot} after {Told(from.Node)}");
        _told[from.Node] = promise.Ballot;
    }

    public override void BecameDurable(RoleHost role, IEvent change)
    {
        if (change is Promised promised && promised.Ballot < Watch.Durable(role.Node).Promised)
            throw Broken($"{role.Node.Id} stores the promise {promised.Ballot} after {Watch.Durable(role.Node).Promised}");
    }

    public override void Forgot(RoleHost role, DurableAcceptor former) => _told.Remove(role.Node);

    public override void Recovered(RoleHost role)
    {
        if (role.Core is Acceptor acceptor && acceptor.Promised < Told(role.Node))
            throw Broken($"{role.Node.Id} remembers the promise {acceptor.Promised}, but told {Told(role.Node)}");
    }

    private Ballot Told(Node node) => _told.TryGetValue(node, out var told) ? told : Ballot.Zero;
}

/// <summary>
/// P1 after data loss: a voter whose disk has lost something that the voter had sent does not vote again. A write that failed and was
/// stored later was never reported, so its loss does not count.
/// </summary>
internal sealed class NoVoteAfterAmnesia(Watch watch) : LogChecker(watch)
{
    private readonly HashSet<Node> _forgetful = [];
    private readonly Dictionary<Node, Told> _told = [];

    public override string Id => "amnesia";

    private readonly record struct Told(Ballot Promised, Ballot Accepted, LogIndex UpTo, long Round)
    {
        public bool IsBeyond(DurableAcceptor durable) =>
            Promised > durable.Promised || (Accepted, UpTo).CompareTo((durable.Accepted, durable.Last)) > 0;
    }

    public override void Forgot(RoleHost role, DurableAcceptor former)
    {
        // Accepted entries that were not chosen are replaced by the chosen ones. That is not data loss.
        var (node, told) = (role.Node, _told.GetValueOrDefault(role.Node));
        if (told.Round > Watch.ReservedRound(node) || (told.IsBeyond(Watch.Durable(node)) && !told.IsBeyond(former)))
            _forgetful.Add(node);
    }

    public override void Sent(RoleHost from, RoleAddress to, IMessage message)
    {
        if (message is not (Promise or Accepted or Prepare))
            return;
        if (_forgetful.Contains(from.Node))
            throw Broken($"{from.Node.Id} has lost its memory, and says {message}");
        var told = _told.GetValueOrDefault(from.Node);
        _told[from.Node] = message switch
        {
            Promise promise when promise.Ballot > told.Promised => told with { Promised = promise.Ballot },
            Accepted vote when (vote.Ballot, vote.UpTo).CompareTo((told.Accepted, told.UpTo)) > 0 =>
                told with { Accepted = vote.Ballot, UpTo = vote.UpTo },
            Prepare prepare when prepare.Ballot.Round > told.Round => told with { Round = prepare.Ballot.Round },
            _ => told,
        };
    }
}

/// <summary>P2: no vote below the promise.</summary>
internal sealed class NoVoteBelowThePromise(Watch watch) : LogChecker(watch)
{
    private readonly Dictionary<Node, Ballot> _told = [];

    public override string Id => "P2";

    public override void Sent(RoleHost from, RoleAddress to, IMessage message)
    {
        if (message is Promise promise)
            _told[from.Node] = promise.Ballot;
        else if (message is Accepted vote && _told.TryGetValue(from.Node, out var told) && vote.Ballot < told)
            throw Broken($"{from.Node.Id} votes in {vote.Ballot} after it promised {told}");
    }

    public override void BecameDurable(RoleHost role, IEvent change)
    {
        if (change is not Appended appended)
            return;

        // Chosen entries fetched while catching up are stored under the old accepted ballot. They are not a vote.
        var durable = Watch.Durable(role.Node);
        if (appended.Ballot != durable.Promised && appended.Ballot != durable.Accepted)
            throw Broken($"{role.Node.Id} stores a vote in {appended.Ballot}; it promised {durable.Promised}");
    }
}

/// <summary>P9: a majority has promised a ballot before its leader proposes, and has voted before it reports an entry as chosen.</summary>
internal sealed class QuorumsMeet(Watch watch) : LogChecker(watch)
{
    private readonly Dictionary<Ballot, HashSet<Node>> _promised = [];

    public override string Id => "P9";

    public override void Sent(RoleHost from, RoleAddress to, IMessage message)
    {
        switch (message)
        {
            case Promise promise:
                if (!_promised.TryGetValue(promise.Ballot, out var members))
                    _promised.Add(promise.Ballot, members = []);
                members.Add(from.Node);
                break;
            case Accept accept:
                var promises = _promised.TryGetValue(accept.Ballot, out var givers) ? givers.Count : 0;
                if (promises < Watch.Majority)
                    throw Broken($"{from.Node.Id} proposes in {accept.Ballot} on {promises} promises");
                break;
            case Commit commit when from.Core is LeaderRole { IsEstablished: true }:
                var votes = 0;
                for (var i = 0; i < Cluster.Voters.Count; i++)
                    votes += Watch.Durable(World.Nodes[i]).VotedUpTo(commit.Ballot) >= commit.Committed ? 1 : 0;
                if (votes < Watch.Majority)
                    throw Broken($"{from.Node.Id} calls {commit.Committed} chosen in {commit.Ballot} on {votes} votes");
                break;
        }
    }
}
