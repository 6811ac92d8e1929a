using Akka.Consensus.Actors.Peering;
using Xunit;
using Step = Akka.Consensus.Actors.Peering.ConnectionCheck.Step;

namespace Akka.Consensus.Tests.Remoting;

public sealed class ConnectionCheckSpec
{
    private const int Ticks = 1000;

    private readonly ConnectionCheck _check = new(canHandshake: true, gateTicks: 10, silenceTicks: 200);

    [Fact]
    public void The_connection_to_a_paused_peer_should_stay_open()
    {
        var steps = Run(() => _check.OnHandshake(hasSucceeded: false));

        Assert.Contains(Step.Handshake, steps);
        Assert.DoesNotContain(Step.Close, steps);
    }

    [Fact]
    public void The_connection_should_stay_open_if_a_partition_begins_again_after_the_handshake()
    {
        var handshakes = 0;

        Assert.DoesNotContain(Step.Close, Run(() => _check.OnHandshake(hasSucceeded: handshakes++ == 0)));
    }

    [Fact]
    public void A_response_that_follows_the_handshake_should_keep_the_connection_open()
    {
        Assert.Equal([Step.Probe, Step.Handshake], [_check.Advance("first"), _check.Advance("first")]);
        _check.OnHandshake(hasSucceeded: true);
        Assert.Equal(Step.Probe, _check.Advance("first"));

        _check.OnResponse();

        Assert.Equal([.. Enumerable.Repeat(Step.None, 10), Step.Probe], Enumerable.Range(0, 11).Select(_ => _check.Advance("first")));
    }

    [Fact]
    public void Closing_should_be_repeated_with_a_longer_wait_until_the_peer_responds()
    {
        Assert.Equal([18, 32, 60, 116, 228, 228], Enumerable.Range(0, 6).Select(connection => TicksUntilClosed(connection)));

        _check.OnResponse();

        Assert.Equal(18, TicksUntilClosed("another"));
    }

    [Fact]
    public void A_new_connection_should_get_the_whole_wait()
    {
        Assert.Equal([Step.Probe, Step.Handshake], [_check.Advance("first"), _check.Advance("first")]);
        _check.OnHandshake(hasSucceeded: true);

        Assert.Equal(18, TicksUntilClosed("second"));
    }

    [Fact]
    public void A_peer_with_another_address_should_get_one_probe() =>
        Assert.Equal([Step.Probe, Step.Handshake], Run(_check.OnOtherAddress).Where(step => step != Step.None));

    [Fact]
    public void Without_a_handshake_the_connection_should_be_closed_only_if_Akka_has_kept_it_open()
    {
        var check = new ConnectionCheck(canHandshake: false, gateTicks: 10, silenceTicks: 200);

        Assert.Equal([.. Enumerable.Repeat(Step.Probe, 214), Step.Close], Enumerable.Range(0, 215).Select(_ => check.Advance("first")));
    }

    private int TicksUntilClosed(object connection) =>
        Steps(connection, () => _check.OnHandshake(hasSucceeded: true)).TakeWhile(step => step != Step.Close).Count() + 1;

    private List<Step> Run(Action handshake) => [.. Steps("first", handshake)];

    private IEnumerable<Step> Steps(object connection, Action handshake)
    {
        for (var tick = 0; tick < Ticks; tick++)
        {
            var step = _check.Advance(connection);
            if (step == Step.Handshake)
                handshake();
            yield return step;
        }
    }
}
