using Akka.Consensus.Core.AtomicCommit;
using Xunit;

namespace Akka.Consensus.Core.Tests.AtomicCommit;

public sealed class HeldKeysSpec
{
    private static readonly TransactionId One = new("1");
    private static readonly TransactionId Two = new("2");

    private readonly HeldKeys _keys = new();

    [Theory(DisplayName = "A key with two holders should be free after both release it, in any order")]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public void A_key_with_two_holders_should_be_free_when_both_have_let_go(bool isOneFirst, bool goesOneFirst)
    {
        foreach (var id in isOneFirst ? new[] { One, Two } : [Two, One])
            _keys.Hold(id, ["a", "b"], isShared: false);

        _keys.Release(goesOneFirst ? One : Two);
        Assert.Equal(goesOneFirst ? Two : One, _keys.HolderOf("a"));
        _keys.Release(goesOneFirst ? Two : One);

        Assert.Null(_keys.HolderOf("a"));
        Assert.Null(_keys.HolderOf("b"));
    }

    [Fact(DisplayName = "Readers of a key should block writers, but not other readers")]
    public void Readers_should_keep_writers_from_a_key()
    {
        _keys.Hold(One, ["a"], isShared: true);

        Assert.Null(_keys.HolderOf("a", mayShare: true));
        Assert.Equal(One, _keys.HolderOf("a", mayShare: false));
        _keys.Hold(Two, ["a"], isShared: false);
        Assert.Equal(Two, _keys.HolderOf("a", mayShare: true));
    }
}
