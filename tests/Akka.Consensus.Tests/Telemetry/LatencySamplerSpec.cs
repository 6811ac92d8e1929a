using Akka.Consensus.Actors.Metrics;
using Xunit;

namespace Akka.Consensus.Tests.Telemetry;

public sealed class LatencySamplerSpec
{
    private readonly LatencySampler _sampler = new("sampled", "node");

    [Fact]
    public void The_stages_of_a_command_should_add_up_to_its_time_in_the_leader()
    {
        Observe(0, 0, 0, 0, 0, 0);
        Observe(10, 1, 0, 0, 0, 0);
        Observe(11, 2, 1, 0, 0, 0);
        Observe(13, 2, 2, 1, 0, 0);
        Observe(16, 2, 2, 2, 1, 0);
        Observe(20, 2, 2, 2, 2, 1);

        Assert.Equal([1, 2, 3, 4], _sampler.Report().Stages.Select(s => s.P50.Seconds));
    }

    [Fact]
    public void A_command_of_an_earlier_leadership_should_not_be_counted()
    {
        Observe(0, 0, 0, 0, 0, 0);
        Observe(1, 1, 0, 0, 0, 0);
        _sampler.Observe(TimeSpan.FromSeconds(2), progress: null);
        Observe(50, 9, 9, 9, 9, 9);

        Assert.Empty(_sampler.Report().Stages);
    }

    private void Observe(int second, long arrived, long sent, long written, long chosen, long applied) => _sampler.Observe(
        TimeSpan.FromSeconds(second), new LeaderProgress(new(arrived), new(sent), new(written), new(chosen), new(applied)));
}
