using Akka.Consensus.Locks;
using Xunit;

namespace Akka.Consensus.Tests.Telemetry;

/// <summary>The values of the tag <c>kind</c>.</summary>
public sealed class LockKindsSpec
{
    [Theory]
    [InlineData("orders/42/lines", "orders/")]
    [InlineData("report-job:weekly", "report-job:")]
    [InlineData("akka.coordination.lease/shop@/user/a", "lease")]
    [InlineData("akka.consensus.election/mail", "election")]
    [InlineData("akka.consensus.partitions/mail/3", "partition")]
    [InlineData("akka.cluster/member/a", "cluster")]
    [InlineData("nightly", "other")]
    [InlineData("ada@example.com/cart", "other")]
    [InlineData("tenant7/orders", "other")]
    [InlineData("/user/a", "other")]
    public void A_kind_should_be_a_word_of_the_library_or_a_prefix_without_an_id(string name, string kind) =>
        Assert.Equal(kind, new LockKinds().Of(name));

    [Fact]
    public void Prefixes_beyond_the_limit_should_share_one_kind()
    {
        var kinds = new LockKinds();
        var names = Enumerable.Range(0, 26 * 26).Select(i => $"{(char)('a' + i / 26)}{(char)('a' + i % 26)}/1");

        Assert.Equal(LockKinds.MaxPrefixes + 1, names.Select(kinds.Of).Distinct().Count());
        Assert.Equal(("aa/", "other", "election"), (kinds.Of("aa/2"), kinds.Of("zz/2"), kinds.Of("akka.consensus.election/a")));
    }
}
