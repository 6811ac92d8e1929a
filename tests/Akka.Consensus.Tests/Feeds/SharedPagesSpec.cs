using Akka.Consensus.Feeds;
using Xunit;

namespace Akka.Consensus.Tests.Feeds;

/// <summary>Which pages a watch gets without a read. Each page has two changes, and 1 MB.</summary>
public sealed class SharedPagesSpec
{
    private static readonly Topic Shared = new("a", IsPrefix: true);

    private readonly SharedPages<long, int> _pages;
    private int _epoch;
    private int _reads;

    public SharedPagesSpec()
    {
        _pages = new(new FeedClient(ClientRuntime.Real, TimeSpan.Zero, () => _epoch, () => 1));
        _pages.AddWatch(Shared);
        _pages.AddWatch(Shared);
    }

    [Fact]
    public async Task A_page_should_serve_each_position_within_it_and_only_its_topic()
    {
        Assert.Equal(("11 12", "12", 1), (await ReadAsync(10), await ReadAsync(11), _reads));
        Assert.Equal(("10 11", "13 14", 3), (await ReadAsync(9), await ReadAsync(12), _reads));
        Assert.Equal(("11 12", 4), (await ReadAsync(10, Shared with { IsPrefix = false }), _reads));
    }

    [Fact]
    public async Task The_oldest_page_should_be_forgotten_beyond_four_megabytes()
    {
        foreach (var after in (long[])[0, 2, 4, 6, 8, 2, 4, 6, 8])
            await ReadAsync(after);

        Assert.Equal((5, "1 2", 6), (_reads, await ReadAsync(0), _reads));
    }

    [Fact]
    public async Task A_page_should_outlast_neither_a_restore_nor_the_watches_of_its_topic()
    {
        await ReadAsync(0);
        _epoch++;
        await ReadAsync(0);
        _pages.RemoveWatch(Shared);
        _pages.RemoveWatch(Shared);
        await ReadAsync(0);

        Assert.Equal(3, _reads);
    }

    private async Task<string> ReadAsync(long after, Topic? topic = null)
    {
        var page = await _pages.ReadAsync(topic ?? Shared, after, default, () =>
        {
            _reads++;
            return Task.FromResult<FeedPage<long, int>?>(
                new([new(after + 1, "a", 500_000, 0), new(after + 2, "a", 500_000, 0)], after + 2, IsComplete: false));
        }, CancellationToken.None);
        return string.Join(' ', page!.Changes.Select(change => change.Position));
    }
}
