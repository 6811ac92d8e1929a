using Akka.Consensus.Core.Downing;
using Xunit;

namespace Akka.Consensus.Core.Tests.Downing;

/// <summary>Who stays in an Akka cluster whose members differ in their group or environment.</summary>
public sealed class JoinRuleSpec
{
    private static readonly Affiliation Own = new(JoinStage.Confirmed, "", Group: 1, Lineage: 7);

    private static readonly Dictionary<string, Affiliation> Kinds = new()
    {
        ["own"] = Own,
        ["restored"] = Own with { Group = 2 },
        ["namesake"] = Own with { Lineage = 9 },
        ["staging"] = Own with { Environment = "staging" },
        ["drill"] = Own with { Group = 3, IsDrill = true },
        ["starting"] = Own with { Group = null, Lineage = 0 },
        ["web"] = Own with { Group = null, Lineage = 0, FollowsCluster = true },
    };

    /// <summary>A member is confirmed, unless it is marked as an older (&lt;) or younger (&gt;) one that has only joined.</summary>
    [Theory]
    [InlineData("own", "", "Stay")]
    [InlineData("own", "plain", "Stay")]
    [InlineData("own", "own silent restored", "Stay")]
    [InlineData("own", "restored> staging>", "Stay")]
    [InlineData("restored", "web web<", "Stay")]
    [InlineData("web", "restored silent", "Stay")]
    [InlineData("own", "restored<", "Wait")]
    [InlineData("own", "plain silent", "Wait")]
    [InlineData("own", "starting", "Wait")]
    [InlineData("starting", "own", "Wait")]
    [InlineData("staging", "web<", "Wait")]
    [InlineData("restored", "plain web silent own", "Leave")]
    [InlineData("restored", "restored< own", "Leave")]
    [InlineData("namesake", "own", "Leave")]
    [InlineData("starting", "staging", "Leave")]
    [InlineData("web", "drill", "Leave")]
    public void A_new_member_should_follow_the_confirmed_ones(string self, string others, string verdict) =>
        Assert.Equal(verdict, JoinRule.Judge(Kinds[self], Responses(others)).GetType().Name);

    [Theory]
    [InlineData("restored", "web", true)]
    [InlineData("restored", "starting", true)]
    [InlineData("restored", "own", false)]
    [InlineData("starting", "own", false)]
    public void Only_a_member_that_knows_its_group_should_be_undisputed(string self, string other, bool isUndisputed) =>
        Assert.Equal(isUndisputed, JoinRule.IsUndisputed(Kinds[self], Responses(other)[0]));

    [Fact]
    public void An_affiliation_should_keep_its_text_between_versions()
    {
        Assert.All(Kinds.Values, kind => Assert.Equal(kind, Affiliation.Parse(kind.ToText())));
        Assert.Equal(Kinds["staging"], Affiliation.Parse("Confirmed|staging|1|7|False|False|a later field"));
        Assert.Null(Affiliation.Parse("Confirmed|"));
    }

    private static List<MemberResponse> Responses(string words) =>
    [
        .. words.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(word => new MemberResponse(word, word[^1] != '>',
            word != "silent",
            word[^1] is '<' or '>' ? Kinds[word[..^1]] with { Stage = JoinStage.Joined } : Kinds.GetValueOrDefault(word))),
    ];
}
