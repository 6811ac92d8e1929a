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

    /// <summary>Where the log ended at the start. Those entries are old, even if they are chosen only now. Never on the wire.</summary>
    public LogIndex Recovered { get; set; }

    /// <summary>Answers a learner or another acceptor that asks for entries. The entries must not be dropped yet.</summary>
    public void Serve(RoleAddress from, Fetch fetch, AcceptorState state, Effects effects)
    {
        switch (from.Role)
        {
            case Role.Learner when from.Node == self:
                (_sent, _credit) = (fetch.Previous, settings.MaxInFlightEntries);
                Push(state, effects);
                break;
            case Role.Learner when fetch.Previous < state.Committed:
            case Role.Acceptor when fetch.Previous < state.Committed && fetch.Ballot == Ballot.Zero:
                effects.Send(from, ChosenAfter(fetch.Previous, state));
                break;
            case Role.Acceptor when fetch.Previous < state.Committed:
                var entries = state.Log.Slice(fetch.Previous, LogIndex.Min(fetch.UpTo, state.Committed), settings);
                effects.Send(from, new Fetched(fetch.Ballot, fetch.Previous, entries, state.Committed));
                break;
        }
    }

    /// <summary>Sends newly chosen entries to the learner on this node.</summary>
    public void Push(AcceptorState state, Effects effects)
    {
        if (_credit <= 0 || _sent >= state.Committed)
            return;
        if (_sent < state.Log.Start)
        {
            _credit = 0;
            effects.Send(RoleAddress.Learner(self), new Compacted(state.Log.Start));
            return;
        }

        var chosen = ChosenAfter(_sent, state, Recovered);
        effects.Send(RoleAddress.Learner(self), chosen);
        _sent += chosen.Entries.Count;
        _credit = chosen.HasMore ? 0 : _credit - chosen.Entries.Count;
    }

    /// <summary>The learner on this node has the chosen entries from another source.</summary>
    public void Skip(AcceptorState state) => _sent = LogIndex.Max(_sent, state.Committed);

    private Chosen ChosenAfter(LogIndex previous, AcceptorState state, LogIndex recovered = default)
    {
        var entries = state.Log.Slice(previous, state.Committed, settings);
        return new Chosen(previous, state.Log.FingerprintAt(previous), entries)
        {
            HasMore = previous + entries.Count < state.Committed,
            Recovered = recovered,
        };
    }
}
