using Akka.Consensus.Clustering.Workarounds;
using Xunit;
using Step = Akka.Consensus.Clustering.Workarounds.ConnectionCheck.Step;

namespace Akka.Consensus.Tests.Remoting;

public sealed class ConnectionCheckSpec
{
    private const int SilenceTicks = 200;

    private readonly ConnectionCheck _check = new(SilenceTicks);

    [Fact]
    public void A_connection_whose_messages_are_discarded_should_be_probed_and_then_closed() => Assert.Equal(
        [Step.None, .. Enumerable.Repeat(Step.Probe, 5), Step.Close], Run(tick => (0, tick), isSuspected: false).Take(7));

    [Fact]
    public void A_busy_link_should_stay_open_although_heartbeats_are_late_and_acknowledgements_are_discarded() =>
        Assert.DoesNotContain(Step.Close, Run(tick => (tick / 4, tick), isSuspected: true));

    [Fact]
    public void An_idle_connection_should_be_left_alone() =>
        Assert.Equal([Step.None], Run(_ => (0, 0), isSuspected: false).Distinct());

    [Fact]
    public void A_silent_member_should_keep_its_connection_until_the_limit_of_silence() =>
        Assert.Equal(SilenceTicks + 1, Run(tick => (0, Math.Min(tick, 2)), isSuspected: true).IndexOf(Step.Close));

    private List<Step> Run(Func<int, (int Delivered, int Discarded)> counts, bool isSuspected) =>
        [.. Enumerable.Range(0, 1000).Select(counts).Select(count => _check.Advance(count.Delivered, count.Discarded, isSuspected))];
}
