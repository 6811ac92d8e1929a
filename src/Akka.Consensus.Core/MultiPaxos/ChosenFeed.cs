namespace Akka.Consensus.Core.MultiPaxos;

/// <summary>
/// Sends the chosen entries of an acceptor: to the learner on its node without being asked, to other learners and acceptors on request. Not
/// thread-safe.
/// </summary>
internal sealed class ChosenFeed(NodeId self, GroupSettings settings)
{
    private LogIndex _sent;

    // How many entries may still be sent to the learner on this node before it asks again; 0 while it is certain to ask.
    private long _credit;

    /// <summary>Answers a learner or another acceptor that asks for entries. The entries must not be dropped yet.</summary>
    public void Serve(RoleAddress from, Fetch fetch, AcceptorState memory, Effects effects)
    {
        switch (from.Role)
        {
            case Role.Learner when from.Node == self:
                (_sent, _credit) = (fetch.Previous, settings.MaxInFlightEntries);
                Push(memory, effects);
                break;
            case Role.Learner when fetch.Previous < memory.Committed:
            case Role.Acceptor when fetch.Previous < memory.Committed && fetch.Ballot == Ballot.Zero:
                effects.Send(from, ChosenAfter(fetch.Previous, memory));
                break;
            case Role.Acceptor when fetch.Previous < memory.Committed:
                var entries = memory.Log.Slice(fetch.Previous, LogIndex.Min(fetch.UpTo, memory.Committed), settings);
                effects.Send(from, new Fetched(fetch.Ballot, fetch.Previous, entries, memory.Committed));
                break;
        }
    }

    /// <summary>Sends newly chosen entries to the learner on this node.</summary>
    public void Push(AcceptorState memory, Effects effects)
    {
        if (_credit <= 0 || _sent >= memory.Committed)
            return;
        if (_sent < memory.Log.Start)
        {
            _credit = 0;
            effects.Send(RoleAddress.Learner(self), new Compacted(memory.Log.Start));
            return;
        }

        var chosen = ChosenAfter(_sent, memory);
        effects.Send(RoleAddress.Learner(self), chosen);
        _sent += chosen.Entries.Count;
        _credit = chosen.HasMore ? 0 : _credit - chosen.Entries.Count;
    }

    /// <summary>The learner on this node has the chosen entries from another source.</summary>
    public void Skip(AcceptorState memory) => _sent = LogIndex.Max(_sent, memory.Committed);

    private Chosen ChosenAfter(LogIndex previous, AcceptorState memory)
    {
        var entries = memory.Log.Slice(previous, memory.Committed, settings);
        return new Chosen(previous, memory.Log.FingerprintAt(previous), entries) { HasMore = previous + entries.Count < memory.Committed };
    }
}
