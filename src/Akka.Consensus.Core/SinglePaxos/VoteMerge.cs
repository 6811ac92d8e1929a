using Akka.Consensus.Core.Members;

namespace Akka.Consensus.Core.SinglePaxos;

/// <summary>
/// Copies the highest vote of each register into an acceptor: from a quorum of the previous configuration, or from one acceptor that has
/// done so already. Promises are not copied, because every ballot of the new configuration is above them. Not thread-safe.
/// </summary>
/// <remarks>
/// Values from still earlier configurations are included too: a configuration ends only after a majority of its voters has merged.
/// </remarks>
internal sealed class VoteMerge(Quorum present, Quorum former, AcceptorState state)
{
    private readonly SortedDictionary<NodeId, Cursor> _cursors = [];
    private readonly HashSet<NodeId> _copied = [];

    private readonly record struct Cursor(string After, bool IsMerged);

    /// <summary>The configuration in which the acceptor is to vote.</summary>
    public long Configuration => present.Configuration;

    /// <summary>Asks every source for its next page.</summary>
    public void Ask(Effects effects)
    {
        foreach (var source in former.Members.Union(present.Members))
            Ask(source, effects);
    }

    /// <summary>Stores a page, and asks for the next.</summary>
    /// <returns>Whether the merge is complete.</returns>
    public bool Receive(NodeId from, VotesPage page, Effects effects)
    {
        var isMerged = CursorOf(from).IsMerged && page.IsMerged;
        var isOfUse = isMerged || (former.Members.Contains(from) && !_copied.Contains(from));
        if (page.Asked != new FetchVotes(Configuration, CursorOf(from).After) || !isOfUse)
            return false;
        if (page.Votes.Count > 0)
        {
            state.Copy(page.Votes, effects);
            _cursors[from] = new Cursor(page.Votes[^1].Instance.Name, isMerged);
            Ask(from, effects);
            return false;
        }

        // The source is asked again from the start, because it may complete its own merge.
        _cursors.Remove(from);
        _copied.Add(from);
        return isMerged || former.IsPhase1(_copied);
    }

    private Cursor CursorOf(NodeId source) => _cursors.GetValueOrDefault(source, new Cursor("", IsMerged: true));

    private void Ask(NodeId source, Effects effects) =>
        effects.SendWhenDurable(new RoleAddress(Role.RegisterAcceptor, source.Value),
            new FetchVotes(Configuration, CursorOf(source).After));
}
