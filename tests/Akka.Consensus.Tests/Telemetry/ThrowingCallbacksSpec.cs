using System.Diagnostics;
using System.Diagnostics.Metrics;
using Akka.Actor;
using Akka.Consensus.Telemetry;
using Akka.Event;
using Xunit;

namespace Akka.Consensus.Tests.Telemetry;

/// <summary>A cluster whose measurements can be distinguished from others in this process.</summary>
public sealed class ThrowingGroup : IAsyncLifetime
{
    public const string Name = "throwing";

    public TestCluster Cluster { get; } = TestCluster.With($"group = {Name}");

    public Task InitializeAsync() => Cluster.InitializeAsync();

    public Task DisposeAsync() => Cluster.DisposeAsync();
}

/// <summary>An exception from an application callback is logged. It does not affect any lock, any other callback or the process.</summary>
[Collection(nameof(Recording))]
public sealed class ThrowingCallbacksSpec(ThrowingGroup throwing) : IClassFixture<ThrowingGroup>
{
    private const string Group = ThrowingGroup.Name;

    private ActorSystem Process { get; } = throwing.Cluster.Outsider($"akka.consensus.group = {Group}");

    private IReplicatedLocks Locks => ReplicatedLocks.Get(Process);

    [Fact(DisplayName = "A callback on the Lost token that throws should be logged, and the other callbacks should run")]
    public async Task A_callback_that_throws_should_be_logged()
    {
        var errors = new Recorder<Error>().Listen(Process);
        var held = await Locks.Get("callbacks").AcquireAsync(Patience);
        var called = Enumerable.Range(0, 3).Select(_ => new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously))
            .ToList();
        foreach (var call in called)
        {
            held.Lost.Register(() =>
            {
                call.SetResult();
                throw new FormatException("thrown by a callback");
            });
        }

        Assert.True(await Locks.ForceReleaseAsync("callbacks", held.Token, "me", Patience));

        await Task.WhenAll(called.Select(c => c.Task)).WaitAsync(Patience);
        Assert.All(await errors.TakeAsync(called.Count), error => Assert.IsType<FormatException>(error.Cause));
        await using var next = await Locks.Get("callbacks").AcquireAsync(Patience);
    }

    [Fact(DisplayName = "Metric and activity listeners that throw should be logged, and not affect any lock")]
    public async Task Listeners_that_throw_should_cost_nobody_a_lock()
    {
        var errors = new Recorder<Error>().Listen(Process);
        using var meters = Throwing();
        using var activities = new ActivityListener
        {
            ShouldListenTo = source => source.Name == ConsensusTelemetry.Name,
            Sample = (ref ActivityCreationOptions<ActivityContext> _) => ActivitySamplingResult.AllData,
            ActivityStopped = _ => throw new FormatException("thrown by a listener"),
        };
        ActivitySource.AddActivityListener(activities);

        for (var i = 0; i < 3; i++)
        {
            var held = await Locks.Get("listeners").AcquireAsync(Patience);
            Assert.Null(await Locks.Get("listeners").TryAcquireAsync());
            var lost = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            held.Lost.Register(() => lost.SetResult());
            Assert.True(await Locks.ForceReleaseAsync("listeners", held.Token, "me", Patience));
            await lost.Task.WaitAsync(Patience);
        }

        activities.Sample = (ref ActivityCreationOptions<ActivityContext> _) => throw new FormatException("thrown by a listener");
        await using var last = await Locks.Get("listeners").AcquireAsync(Patience);
        Assert.IsType<FormatException>((await errors.FirstAsync()).Cause);
    }

    [Fact]
    public void A_listener_that_throws_when_an_instrument_is_published_should_not_fail_the_measured_code()
    {
        using var meter = new Meter("spec");
        using var throwing = new MeterListener
        {
            InstrumentPublished = (instrument, _) =>
            {
                if (instrument.Meter == meter)
                    throw new FormatException("thrown by a listener");
            },
        };
        throwing.Start();

        Assert.Null(Record.Exception(() => new Tally(meter, "things", "{thing}", "Things.").Add(2)));
    }

    /// <summary>Throws on the measurements of this group only, because other tests measure in the same process.</summary>
    private static MeterListener Throwing()
    {
        var listener = new MeterListener { InstrumentPublished = (instrument, self) => Listen(self, instrument, ConsensusTelemetry.Name) };
        listener.SetMeasurementEventCallback<long>((_, _, tags, _) => ThrowIfOurs(tags));
        listener.SetMeasurementEventCallback<double>((_, _, tags, _) => ThrowIfOurs(tags));
        listener.Start();
        return listener;
    }

    private static void Listen(MeterListener listener, Instrument instrument, string meter)
    {
        if (instrument.Meter.Name == meter)
            listener.EnableMeasurementEvents(instrument);
    }

    private static void ThrowIfOurs(ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        foreach (var tag in tags)
        {
            if (Equals(tag.Value, Group))
                throw new FormatException("thrown by a listener");
        }
    }
}
