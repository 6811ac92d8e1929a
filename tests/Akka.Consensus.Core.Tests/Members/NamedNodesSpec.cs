using Akka.Consensus.Core.Members;
using Xunit;

namespace Akka.Consensus.Core.Tests.Members;

/// <summary>The rules for nodes with names that the simulator's runs do not reach.</summary>
public sealed class NamedNodesSpec
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly NodeId Self = NodeName.Incarnation("pod-2", 1);
    private static readonly NodeId[] Voters = [Self, new("b"), new("c")];

    [Theory]
    [InlineData(nameof(Search.Complete), true, 3)]
    [InlineData(nameof(Search.Incomplete), true, 30)]
    [InlineData(nameof(Search.NotBegun), true, null)]
    [InlineData(nameof(Search.Complete), false, null)]
    public void A_node_should_found_only_if_it_may_and_later_if_an_address_is_silent(string search, bool mayFound, int? afterSeconds)
    {
        var roster = new Roster(Self, voters: 1, Second) { MayFound = mayFound, Search = Enum.Parse<Search>(search) };
        roster.Observe(Membership.Unknown);

        Assert.Equal(afterSeconds, Enumerable.Range(0, 100).Cast<int?>().FirstOrDefault(second =>
        {
            var effects = new Effects();
            roster.Tick(second!.Value * Second, leads: false, effects);
            return effects.Items.Any(effect => effect.Message is FoundGroup);
        }));
    }

    [Fact]
    public void Names_should_be_ordered_by_their_numbers() =>
        Assert.True(NodeName.Order.Compare(Self, NodeName.Incarnation("pod-10", 0)) < 0);

    [Fact]
    public void A_group_should_not_run_out_of_ids_however_often_its_volumes_are_lost()
    {
        var membership = Membership.Founded(Voters).Retire([new NodeId("b")]);
        for (var i = 0u; i < 5000; i++)
            membership = membership.Retire([NodeName.Incarnation("pod-0", i)]);

        Assert.True(membership.Size < Membership.MaxBytes / 4);
        Assert.Contains(new NodeId("b"), membership.Retired);
    }

    [Fact]
    public void The_process_that_started_later_should_stop() => Assert.Contains("already runs at there",
        Assert.Throws<ForeignJournalException>(() => Report(Watch(), at: 2, "b", heardFor: 60)).Message, StringComparison.Ordinal);

    [Fact]
    public void The_original_should_stop_only_if_a_majority_hears_the_copy()
    {
        var watch = Watch();
        for (var second = 60; second < 80; second++)
            Report(watch, second, "b", heardFor: second - 59);

        Assert.Throws<ForeignJournalException>(() => Report(watch, at: 80, "c", heardFor: 1));
    }

    private static TwinWatch Watch() => new(Self, Second, startedAt: TimeSpan.Zero);

    private static void Report(TwinWatch watch, int at, string from, int heardFor) => watch.Receive(at * Second, new NodeId(from),
        new RunsElsewhere("there", heardFor * Second, WinsTies: false), Membership.Founded(Voters));
}
