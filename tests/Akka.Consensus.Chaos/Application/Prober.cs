using System.Globalization;
using Akka.Actor;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Akka.Consensus.Chaos.Application;

/// <summary>Sends requests to all actors, watches the instances that respond, and reports this member's view.</summary>
internal sealed class Prober(Layout layout, Func<string, IActorRef> route, HealthCheckService health) : UntypedActor, IWithTimers
{
    private const int MaxOneTimeRequests = 50;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    private readonly Dictionary<IActorRef, Guid> _watched = [];
    private readonly Dictionary<string, double> _unansweredSince = [];
    private bool _isChecking;
    private bool _isQuiet;

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() => Timers.StartPeriodicTimer(nameof(Tick), new Tick(), layout.Slowdown * Interval);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Quiet quiet:
                _isQuiet = quiet.IsOn;
                break;
            case Chase when _unansweredSince.Count > 0:
                foreach (var actor in _unansweredSince.Keys)
                    route(actor).Tell(new Request(actor, Record.Now));

                // Before the first response, Akka buffers all requests, and repeating them only adds load.
                var pause = _watched.Count == 0 ? 4 * Interval : _unansweredSince.Count > MaxOneTimeRequests ? Interval : Interval / 5;
                Timers.StartSingleTimer(nameof(Chase), new Chase(), pause);
                break;
            case Tick when !_isQuiet:
                var probed = new Probed();
                probed.Write();
                foreach (var actor in ActorNames.Probed(layout.Replicas).Concat(_unansweredSince.Keys.Take(MaxOneTimeRequests)))
                    route(actor).Tell(new Request(actor, probed.At));
                if (!_isChecking)
                    CheckAsync(Context.System).PipeTo(Self);
                _isChecking = true;
                break;
            case RequestOnce once:
                foreach (var actor in once.Actors)
                    _unansweredSince[actor] = Record.Now;
                if (once.IsUrgent)
                    Self.Tell(new Chase());
                break;
            case Response response:
                new Reached(response.Actor, response.SentAt).Write();

                // The driver does not count a response to an earlier request, so that must not end the repetition.
                if (response.SentAt >= _unansweredSince.GetValueOrDefault(response.Actor))
                    _unansweredSince.Remove(response.Actor);
                if (response.Instance != Guid.Empty)
                    _watched[Context.Watch(Sender)] = response.Instance;
                break;
            case Terminated terminated:
                _watched.Remove(terminated.ActorRef);
                break;
            case (HealthReport report, Dictionary<int, bool> voters):
                _isChecking = false;
                Describe(report, voters).Write();
                break;
        }
    }

    private async Task<(HealthReport, Dictionary<int, bool>)> CheckAsync(ActorSystem system)
    {
        var report = await health.CheckHealthAsync();
        try
        {
            var voters = layout.IsPlain ? [] : (await ReplicatedLocks.Get(system).GetStatusAsync(Interval)).Members;

            // After the loss of its disk, a member may have two ids for a while.
            return (report, voters.GroupBy(voter => int.Parse(voter.Id.Split('-', '~')[1], CultureInfo.InvariantCulture))
                .ToDictionary(ids => ids.Key, ids => ids.All(voter => voter.Health == MemberHealth.Healthy)));
        }
        catch (Exception unanswered) when (unanswered is ConsensusUnavailableException or ObjectDisposedException)
        {
            return (report, []);
        }
    }

    private View Describe(HealthReport report, Dictionary<int, bool> voters)
    {
        var state = Cluster.Cluster.Get(Context.System).State;
        var up = state.Members.Except(state.Unreachable).Where(m => m.Status == Cluster.MemberStatus.Up).Select(m => $"{m.UniqueAddress}");
        var problems = report.Entries.Where(e => e.Value.Status != HealthStatus.Healthy).Select(e => $"{e.Key}: {e.Value.Description}");
        return new View([.. up], state.Members.Count, [.. _watched.Values], _unansweredSince.Count, [.. problems], voters)
        {
            IsReady = Cluster.Cluster.Get(Context.System).SelfMember.Status == Cluster.MemberStatus.Up
                && report.Status != HealthStatus.Unhealthy,
        };
    }

    /// <summary>Repeats a request to each of these actors until it responds.</summary>
    public sealed record RequestOnce(string[] Actors, bool IsUrgent = false);

    /// <summary>Suspends the regular requests and reports, which would take the cores from a measurement.</summary>
    public sealed record Quiet(bool IsOn);

    private sealed record Chase;

    private sealed record Tick;
}
