namespace Akka.Consensus.Core.MultiPaxos;

/// <summary>
/// Fetches chosen entries from another acceptor, piece by piece. For an acceptor that lacks entries which its proposer no longer keeps. Not
/// thread-safe.
/// </summary>
internal sealed class EntryTransfer
{
    private CatchUp? _goal;
    private bool _isFetching;
    private bool _hasProgressed;

    /// <summary>The ballot whose proposer has requested the transfer; null if none has.</summary>
    public Ballot? Ballot => _goal?.Ballot;

    /// <summary>Sets what the proposer has requested.</summary>
    /// <returns>Whether to ask for a piece now, because none is on its way.</returns>
    public bool Begin(CatchUp goal)
    {
        _goal = goal;
        return !_isFetching;
    }

    /// <summary>Asks for the next piece.</summary>
    /// <returns>The proposer's request, if the transfer is now complete; null if it continues, or if there is no request.</returns>
    public CatchUp? Ask(Ballot promised, LogIndex committed, Effects effects)
    {
        if (_goal is not { } goal)
            return null;
        _isFetching = committed < goal.UpTo;
        if (_isFetching)
        {
            effects.SendWhenDurable(RoleAddress.Acceptor(goal.Source), new Fetch(promised, committed, goal.UpTo));
            return null;
        }

        _goal = null;
        return goal;
    }

    /// <summary>New entries have arrived.</summary>
    public void RecordProgress() => _hasProgressed = true;

    /// <summary>
    /// A tick has passed. If nothing has arrived since the last tick, a piece was lost. The proposer will repeat its request.
    /// </summary>
    public void Tick()
    {
        _isFetching &= _hasProgressed;
        _hasProgressed = false;
    }

    /// <summary>Cancels the transfer, because the acceptor follows another proposer.</summary>
    public void Stop()
    {
        _goal = null;
        _isFetching = false;
    }
}
