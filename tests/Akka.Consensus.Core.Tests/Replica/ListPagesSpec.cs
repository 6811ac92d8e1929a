using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Sessions;
using Xunit;

namespace Akka.Consensus.Core.Tests.Replica;

/// <summary>Listing more locks than fit in one answer. Each page is a separate read, and no more is guaranteed.</summary>
public sealed class ListPagesSpec
{
    private static readonly ClientId Client = new("c");

    private readonly SessionTable _table = new(new LockTable(TableLimits.Standard));
    private readonly Effects _effects = new();
    private long _index;
    private long _sequence;

    [Fact(DisplayName = "A lock held throughout a listing should appear exactly once, whatever is acquired between pages")]
    public void A_lock_that_is_held_all_the_while_should_be_in_the_list_once()
    {
        Apply(new OpenSession(Client, 1, TimeSpan.FromSeconds(10)));
        var held = Enumerable.Range(0, 500).Select(i => $"held-{i:000}").ToList();
        held.ForEach(Acquire);

        var found = new List<string>();
        LockQueryAnswer? page = null;
        do
        {
            // Add locks that sort before and after the pages read so far.
            Acquire($"a-{found.Count}");
            Acquire($"z-{found.Count}");
            page = (LockQueryAnswer)new QueryAnswers(_table.Locks, new History(1), new GroupSettings())
                .Answer(TimeSpan.Zero, new LogIndex(_index),
                new LockQuery(Client, 1, null, page?.UpTo ?? "", IsLinearizable: true));
            found.AddRange(page.Locks.Select(l => l.Name));
        }
        while (!page.IsComplete);

        Assert.True(found.Count > held.Count);
        Assert.Equal(found.Distinct().Order(StringComparer.Ordinal), found);
        Assert.Empty(held.Except(found));
    }

    [Fact]
    public void A_listing_should_end_with_its_prefix()
    {
        Apply(new OpenSession(Client, 1, TimeSpan.FromSeconds(10)));
        Array.ForEach(["a/1", "b/1", "b/2", "c/1"], Acquire);

        var page = (LockQueryAnswer)new QueryAnswers(_table.Locks, new History(1), new GroupSettings())
            .Answer(TimeSpan.Zero, new LogIndex(_index), new LockQuery(Client, 1, null, "b/", IsLinearizable: true) { Prefix = "b/" });

        Assert.Equal(["b/1", "b/2"], page.Locks.Select(l => l.Name));
        Assert.True(page.IsComplete);
    }

    private void Acquire(string name) =>
        Apply(new SessionRequest(new SessionId(1), ++_sequence, _sequence - 1, new Acquire(name, Waits: false)));

    private void Apply(Command command)
    {
        _table.Apply(new LogIndex(++_index), command, _effects);
        _table.Answer(_effects);
        _effects.Clear();
    }
}
