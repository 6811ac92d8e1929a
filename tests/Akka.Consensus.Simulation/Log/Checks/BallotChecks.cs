using Akka.Consensus.Core;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Log.Checks;

/// <summary>P3: one value per ballot and index, and one incarnation of one proposer per ballot.</summary>
internal sealed class OneValueForABallot(Watch watch) : LogChecker(watch)
{
    private readonly Dictionary<Ballot, Proposed> _ballots = [];

    private sealed class Proposed(int incarnation)
    {
        public int Incarnation { get; } = incarnation;

        public LogIndex? Adopted { get; set; }

        public Dictionary<long, Command> Entries { get; } = [];
    }

    public override string Id => "P3";

    public override void Sent(RoleHost from, RoleAddress to, IMessage message)
    {
        if (message is Prepare prepare)
            Of(from, prepare.Ballot);
        if (message is not Accept accept)
            return;
        var proposed = Of(from, accept.Ballot);
        if ((proposed.Adopted ??= accept.Adopted) != accept.Adopted)
            throw Broken($"{accept.Ballot} adopted up to {proposed.Adopted}, and now {accept.Adopted}");
        for (var i = 0; i < accept.Entries.Count; i++)
        {
            var index = accept.Previous.Value + i + 1;
            if (!proposed.Entries.TryAdd(index, accept.Entries[i])
                && !Watch.Chosen.Contents.AreSame(proposed.Entries[index], accept.Entries[i]))
                throw Broken($"{accept.Ballot} proposed {proposed.Entries[index]} at {index}, and now {accept.Entries[i]}");
        }
    }

    public override void BecameDurable(RoleHost role, IEvent change)
    {
        var durable = Watch.Durable(role.Node);

        // Chosen entries fetched while catching up are stored under the old accepted ballot. They are not a vote.
        if (change is not Appended vote || vote.Ballot < durable.Promised || !_ballots.TryGetValue(vote.Ballot, out var proposed))
            return;
        var last = vote.Previous + vote.Entries.Count;
        if (last < proposed.Adopted)
            throw Broken($"{role.Node.Id} takes on {vote.Ballot} up to {last} only: what was adopted ends at {proposed.Adopted}");
        if (durable.Accepted != vote.Ballot)
        {
            for (var i = 1; i <= vote.Previous.Value; i++)
                Compare(role.Node, vote.Ballot, proposed, i, durable.Log[i - 1]);
        }

        for (var i = 0; i < vote.Entries.Count; i++)
            Compare(role.Node, vote.Ballot, proposed, vote.Previous.Value + i + 1, vote.Entries[i]);
    }

    private void Compare(Node node, Ballot ballot, Proposed proposed, long index, Command entry)
    {
        if (proposed.Entries.TryGetValue(index, out var value) && !Watch.Chosen.Contents.AreSame(value, entry))
            throw Broken($"{node.Id} votes in {ballot} for {entry} at {index}, where {value} was proposed");
    }

    private Proposed Of(RoleHost from, Ballot ballot)
    {
        if (!_ballots.TryGetValue(ballot, out var proposed))
            _ballots.Add(ballot, proposed = new Proposed(from.Incarnation));
        if (proposed.Incarnation != from.Incarnation || ballot.Node != from.Node.Id)
            throw Broken($"{ballot} is used again, by another incarnation of its proposer");
        return proposed;
    }
}

/// <summary>
/// P4: every accept is justified by a phase-1 quorum. For some quorum of the promises received, the proposer adopted the log with the
/// highest accepted ballot, and among those the longest.
/// </summary>
internal sealed class AcceptsAreJustified(Watch watch) : LogChecker(watch)
{
    private readonly Dictionary<Promise, IReadOnlyList<Command>> _logs = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<Ballot, List<(string From, Promise Promise)>> _promises = [];
    private readonly Dictionary<Ballot, List<Promise>> _adoptable = [];

    public override string Id => "P4";

    public override void Sent(RoleHost from, RoleAddress to, IMessage message)
    {
        if (message is Promise promise)
        {
            var durable = Watch.Durable(from.Node);
            if (!_adoptable.ContainsKey(promise.Ballot) && durable.Accepted == promise.Accepted)
                _logs[promise] = [.. durable.Log.Take((int)promise.Last.Value)];
        }
        else if (message is Accept accept)
        {
            Judge(from, accept);
        }
    }

    public override void Received(RoleHost to, RoleAddress from, IMessage message)
    {
        if (message is not Promise promise || to.Address.Role != Role.Proposer || promise.Ballot.Node != to.Node.Id
            || _adoptable.ContainsKey(promise.Ballot))
            return;
        if (!_promises.TryGetValue(promise.Ballot, out var promises))
            _promises.Add(promise.Ballot, promises = []);
        promises.Add((from.Name, promise));
    }

    private void Judge(RoleHost from, Accept accept)
    {
        if (!_adoptable.TryGetValue(accept.Ballot, out var adoptable))
        {
            var promises = _promises.TryGetValue(accept.Ballot, out var received) ? received : [];
            adoptable = [.. promises.Where(p => IsAheadOfAQuorum(p.Promise, promises)).Select(p => p.Promise)];
            _adoptable.Add(accept.Ballot, adoptable);
        }

        adoptable.RemoveAll(p => accept.Adopted != p.Last || !IsOf(p, accept));
        if (adoptable.Count == 0)
            throw Broken($"{from.Node.Id} proposes in {accept.Ballot} a log up to {accept.Adopted} that is not the newest of a phase-1 "
                + "quorum");
    }

    private bool IsAheadOfAQuorum(Promise ahead, List<(string From, Promise Promise)> promises)
    {
        return promises.Where(p => (p.Promise.Accepted, p.Promise.Last).CompareTo((ahead.Accepted, ahead.Last)) <= 0)
            .Select(p => p.From).Distinct().Count() >= Watch.Majority;
    }

    private bool IsOf(Promise promise, Accept accept)
    {
        if (!_logs.TryGetValue(promise, out var log))
            return true;
        for (var i = 0; i < accept.Entries.Count && accept.Previous.Value + i < log.Count; i++)
        {
            if (!Watch.Chosen.Contents.AreSame(log[(int)accept.Previous.Value + i], accept.Entries[i]))
                return false;
        }

        return true;
    }
}

/// <summary>P8: every message that a node has sent would still be true if the node crashed now and recovered.</summary>
internal sealed class SentStateIsDurable(Watch watch) : LogChecker(watch)
{
    public override string Id => "P8";

    public override void Sent(RoleHost from, RoleAddress to, IMessage message)
    {
        var durable = Watch.Durable(from.Node);
        switch (message)
        {
            case Promise promise:
                if (durable.Promised < promise.Ballot)
                    throw Broken($"{from.Node.Id} promises {promise.Ballot}; its disk says {durable.Promised}");
                if (from.Disk.HasStrayWrite)
                    break; // a stray write has just changed the log on disk; the acceptor's next write ends this incarnation
                if (durable.Accepted < promise.Accepted || (durable.Accepted == promise.Accepted && durable.Last < promise.Last))
                    throw Broken($"{from.Node.Id} tells of {promise.Accepted} up to {promise.Last}; its disk says {durable.Accepted} up to "
                        + $"{durable.Last}");
                break;
            case Accepted vote when durable.VotedUpTo(vote.Ballot) < vote.UpTo:
                throw Broken($"{from.Node.Id} votes in {vote.Ballot} up to {vote.UpTo}; its disk says {durable.VotedUpTo(vote.Ballot)}");
            case Prepare prepare when Watch.ReservedRound(from.Node) < prepare.Ballot.Round:
                throw Broken($"{from.Node.Id} uses {prepare.Ballot}; its disk has reserved {Watch.ReservedRound(from.Node)}");
        }
    }

    public override void Recovered(RoleHost role)
    {
        if (role.Core is not Acceptor acceptor)
            return;
        var durable = Watch.Durable(role.Node);
        if (acceptor.Promised != durable.Promised || acceptor.Accepted != durable.Accepted || acceptor.Last != durable.Last)
            throw Broken($"{role.Node.Id} recovered another memory than its disk holds");
    }
}
