using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Migrations;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;
using Xunit;

namespace Akka.Consensus.Core.Tests.Snapshots;

/// <summary>Which logs are migrated. That a migrated one works is shown with a folder of the first release, in ReleasedDataSpec.</summary>
public sealed class Format1EntrySpec
{
    private static readonly OpenSession Open = new(new ClientId("c"), 1, TimeSpan.FromSeconds(10));
    private static readonly Command[] Old = [Open, new ExpireSession(new SessionId(1)), new EndDelay(new FencingToken(2), LogIndex.Zero)];

    [Fact]
    public void A_trimmed_log_of_the_first_release_should_be_migrated_once()
    {
        var migrated = Format1Entry.Migrate(LogOf(Old));

        Assert.Equal([new Format1Entry(Old[0]), Old[1], new Format1Entry(Old[2])], migrated);
        Assert.Null(Format1Entry.Migrate(LogOf(migrated!)));
    }

    [Fact]
    public void A_log_that_a_later_release_has_continued_should_keep_its_fingerprints() =>
        Assert.Null(Format1Entry.Migrate(LogOf([.. Old, Open with { Secret = new ClientSecret(1, 2) }])));

    [Fact]
    public void No_client_should_be_able_to_send_a_migrated_entry() => Assert.False(new Format1Entry(Open).IsSoundFrom(Open.Client));

    [Fact]
    public void A_log_that_was_never_trimmed_should_have_the_fingerprints_that_the_second_release_gives_it() =>
        Assert.Null(Format1Entry.Migrate(LogOf(Old, start: 0)));

    private static ChainedLog LogOf(IEnumerable<Command> entries, long start = 10)
    {
        var log = new ChainedLog(new LogIndex(start), Fingerprint.Empty);
        foreach (var entry in entries)
            log.Add(entry);
        return log;
    }
}
