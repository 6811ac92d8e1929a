using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Xunit;

namespace Akka.Consensus.Core.Tests.Replica;

/// <summary>A node's in-memory history of lock events.</summary>
public sealed class HistorySpec
{
    [Theory(DisplayName = "Reading after any position should return all later retained events, in order")]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(700)]
    [InlineData(2000)]
    public void Each_place_should_be_followed_by_what_came_after_it(int capacity)
    {
        var history = new History(capacity);
        var all = Enumerable.Range(0, 1000).Select(i => At(1 + i / 3, 1 + i % 3)).ToList();

        foreach (var happened in all)
        {
            history.Add(happened);
            Assert.Equal(happened.Position, history.Newest);
        }

        var remembered = all.TakeLast(capacity).ToList();
        foreach (var after in (EventPosition[])[default, EventPosition.After(new LogIndex(10)), .. all.Select(e => e.Position)])
            Assert.Equal(remembered.Where(e => e.Position > after), history.After(after));
        Assert.Equal(remembered, history.After(history.Since));
        Assert.Equal(capacity < all.Count ? all[^(capacity + 1)].Position : default, history.Since);
    }

    [Fact(DisplayName = "A history restarted from a snapshot should have no earlier events and report its new start")]
    public void A_history_that_begins_anew_should_say_so()
    {
        var history = new History(10);
        history.Add(At(1, 1));

        history.Restart(new LogIndex(7));

        Assert.Empty(history.After(default));
        Assert.Equal(EventPosition.After(new LogIndex(7)), history.Since);
        Assert.Equal(history.Since, history.Newest);
        history.Add(At(8, 1));
        Assert.Equal([At(8, 1)], history.After(history.Since));
    }

    [Fact(DisplayName = "A history should stay within its byte limit with any texts, and report from where it is complete")]
    public void A_history_should_take_no_more_bytes_than_it_may()
    {
        var history = new History(1000, mostBytes: 10_000);
        for (var i = 1; i <= 1000; i++)
        {
            history.Add(At(i, 1) with { Name = new string('n', 512), Text = new string('t', i % 1024) });
            Assert.True(history.Bytes <= 10_000);
        }

        var remembered = history.After(default).ToList();
        Assert.InRange(remembered.Count, 2, 10);
        Assert.Equal(At(1000 - remembered.Count, 1).Position, history.Since);
        history.Add(At(1001, 1) with { Text = new string('t', 20_000) });
        Assert.Equal([1001], history.After(default).Select(e => e.Index.Value));
        history.Restart(new LogIndex(1001));
        Assert.Equal(0, history.Bytes);
    }

    private static LockEvent At(int index, int part) =>
        new(new LogIndex(index), LockEventKind.Granted, "a", new RequestId(new SessionId(1), index), default, null) { Part = part };
}
