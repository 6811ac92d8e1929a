using System.Diagnostics;
using Akka.Actor;
using Akka.Consensus.Client;
using Akka.Consensus.Core;
using Akka.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Akka.Consensus.Hosting;

/// <summary>
/// The check <c>akka.consensus.quorum</c>. Healthy while a quorum of the voters answers a linearizable read in time, and this node does its
/// part if it is a voter or a learner: see <see cref="MemberHealth"/>. The result's data has <c>toleratedFailures</c>, the number of
/// further voters that may fail. A problem of a state machine makes it degraded, or unhealthy if more of them are available on another
/// voter. It is also unhealthy after a start, until the state machines have caught up.
/// </summary>
internal sealed class QuorumHealthCheck : IAkkaHealthCheck
{
    /// <summary>Its name.</summary>
    public const string Name = "akka.consensus.quorum";

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    private readonly TimeSpan _timeout;

    /// <summary>Creates a check.</summary>
    /// <param name="timeout">The timeout of the read: zero for the configured <c>request-timeout</c>, infinite for no limit.</param>
    /// <exception cref="ArgumentOutOfRangeException">The timeout is negative.</exception>
    public QuorumHealthCheck(TimeSpan timeout)
    {
        _ = Durations.Wait(timeout, nameof(timeout));
        _timeout = timeout;
    }

    /// <inheritdoc/>
    public async Task<HealthCheckResult> CheckHealthAsync(AkkaHealthCheckContext context, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(context);
        var (consensus, locks) = (Consensus.Get(context.ActorSystem), ReplicatedLocks.Get(context.ActorSystem));
        if (Remoting.TcpTransport.TlsOf((ExtendedActorSystem)context.ActorSystem)?.Expired is { } expired)
            return new HealthCheckResult(context.Registration.FailureStatus, expired);
        if (!consensus.JournalOpened.IsCompleted && consensus.JournalProblem is { } wait)
            return Result(context.Registration.FailureStatus, wait, tolerated: null);
        try
        {
            await locks.ListAsync(QuorumProbe.Lock, timeout: _timeout, cancellationToken: cancellationToken).ConfigureAwait(false);
            if (consensus is { IsVoter: true, Failed.IsCompleted: false, Peers.StandByFor: null })
                return await CheckOwnNodeAsync(context.ActorSystem, consensus.Settings, cancellationToken).ConfigureAwait(false);
            var tolerated = (await locks.GetStatusAsync(_timeout, cancellationToken).ConfigureAwait(false)).ToleratedFailures;
            return Answered(consensus.Failed.IsCompleted ? await consensus.Failed.ConfigureAwait(false) : null, tolerated);
        }
        catch (Exception missing) when (missing is ConsensusUnavailableException or ConsensusOverloadedException or ObjectDisposedException)
        {
            var outside = ClientTransports.Get(context.ActorSystem).Transport as OutsideTransport;
            if ((consensus.JournalProblem ?? outside?.Problem) is { } problem)
                return Result(context.Registration.FailureStatus, $"No quorum of the voters responded. {problem}", tolerated: null);
            if (!consensus.Peers.Identity.Membership.IsKnown && consensus.Peers.StandByFor is null && consensus.View.Waits is { } reason)
                return Result(context.Registration.FailureStatus, $"This node is in no group yet. {reason}", tolerated: null);

            // A timeout alone does not tell which side was slow.
            return Result(context.Registration.FailureStatus, consensus.View.LacksQuorum
                ? "No quorum of the voters responded. This node cannot reach a majority of them."
                : $"The quorum could not be confirmed. {missing.Message} Either this process is overloaded or still starting, or the "
                    + "group is unavailable. See `akka-consensus status`.", tolerated: null);
        }
    }

    /// <summary>The result for a node whose group has a quorum.</summary>
    internal static HealthCheckResult Judge(StatusAnswer status)
    {
        var (health, tolerated) = (status.Health, status.ToleratedFailures());

        // A rollout that went on now could leave no voter that serves this state machine.
        if (health == MemberHealth.Healthy && status.FindCatchingUp() is { } behind)
            return Result(HealthStatus.Unhealthy, $"A quorum is available, but this node is not ready. {behind}", tolerated);
        List<string> findings = [.. status.Problems(), .. status.Warnings(), .. SecondGroup.Problems(status.ForeignMembers)];
        if (health != MemberHealth.Healthy || findings.Count == 0)
            return Answered(health == MemberHealth.Healthy ? null : HealthReading.Fault(health), tolerated);

        // A rollout must stop at a voter that its new code has made worse. But a problem that all voters have must not take them all out
        // of service, and the locks with them.
        return Result(status.IsWorseThanAVoter() ? HealthStatus.Unhealthy : HealthStatus.Degraded,
            $"A quorum is available, but this node has problems. {string.Join(' ', findings)}", tolerated);
    }

    /// <summary>A verdict needs a heartbeat to arrive. So a node that has just started, or has a new leader, is asked again.</summary>
    private async Task<HealthCheckResult> CheckOwnNodeAsync(ActorSystem system, ConsensusSettings settings, CancellationToken cancellation)
    {
        var gateway = new NodeGateway(system, ((ExtendedActorSystem)system).Provider.DefaultAddress);
        var patience = _timeout > TimeSpan.Zero && _timeout < settings.RequestTimeout ? _timeout : settings.RequestTimeout;
        var begun = Stopwatch.GetTimestamp();
        while (await gateway.TryGetStatusAsync(patience, cancellation).ConfigureAwait(false) is { } status)
        {
            var (health, waited) = (status.Health, Stopwatch.GetElapsedTime(begun));
            if (health == MemberHealth.Healthy || waited >= patience || waited >= settings.Limits.ElectionTimeout / 2)
                return Judge(status);
            await Task.Delay(Pause, cancellation).ConfigureAwait(false);
        }

        return Answered("The voter on this node does not respond. See its log.", tolerated: null);
    }

    // Not degraded, which ASP.NET Core answers with 200: a rollout would go on to the next voter, and take the majority away.
    private static HealthCheckResult Answered(string? fault, int? tolerated) => fault is null
        ? Result(HealthStatus.Healthy, "A quorum is available.", tolerated)
        : Result(HealthStatus.Unhealthy, $"A quorum is available, but this node is not part of it. {fault}", tolerated);

    private static HealthCheckResult Result(HealthStatus status, string description, int? tolerated) => new(status,
        tolerated is { } known ? $"{description} {HealthReading.ToleranceSentence(known)}" : description,
        data: new Dictionary<string, object> { ["toleratedFailures"] = tolerated ?? 0 });
}
