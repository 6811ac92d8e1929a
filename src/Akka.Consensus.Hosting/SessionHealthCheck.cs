using Akka.Consensus.Actors;
using Akka.Consensus.Lease;
using Akka.Consensus.Locks;
using Akka.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Akka.Consensus.Hosting;

/// <summary>
/// The check <c>akka.consensus.session</c>. Healthy while the process's session is held, or if there is none, because then no lock is held.
/// Degraded while the session is suspended, because the cluster has not responded for half its time to live, and while the lease
/// of a singleton or a shard stays refused, or the application has two Akka clusters or may be in the wrong one, or a participant of
/// transactions may lose or has lost a vote, or cannot recover, or a transaction is stuck in this process. Sends no request.
/// </summary>
public sealed class SessionHealthCheck : IAkkaHealthCheck
{
    /// <summary>Its name.</summary>
    public const string Name = "akka.consensus.session";

    /// <inheritdoc/>
    public Task<HealthCheckResult> CheckHealthAsync(AkkaHealthCheckContext context, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(context);
        var session = Of(ReplicatedLocks.Get(context.ActorSystem).Session);
        var ofCluster = Clustering.JoinCheck.Of(context.ActorSystem).Problem
            ?? Locks.Session.Admission.Of(context.ActorSystem).SecondCluster;
        if (ofCluster is not null)
            return Task.FromResult(HealthCheckResult.Degraded($"{session.Description} {ofCluster}", data: session.Data));
        if (ParticipantProblems.Of(context.ActorSystem).Degrading.FirstOrDefault() is { } problem)
            session = HealthCheckResult.Degraded($"{session.Description} {problem}", data: session.Data);
        var stuckAfter = Consensus.Get(context.ActorSystem).Settings.TransactionStuckAfter;
        if (Actors.ActiveTransactions.Get(context.ActorSystem).DescribeStuck(stuckAfter) is { } stuck)
            session = HealthCheckResult.Degraded($"{session.Description} {stuck}", data: session.Data);
        return Task.FromResult(RefusedLeases.Of(context.ActorSystem).Problems.ToList() is [var first, ..] refused
            ? HealthCheckResult.Degraded($"{session.Description} Refused leases: {refused.Count}. {first}", data: session.Data)
            : session);
    }

    internal static HealthCheckResult Of(SessionState state)
    {
        var data = new Dictionary<string, object> { ["session"] = state.ToString() };
        return state switch
        {
            SessionState.Held => HealthCheckResult.Healthy("The session is active.", data),
            SessionState.None => HealthCheckResult.Healthy("There is no session, and no lock is held.", data),
            _ =>
                HealthCheckResult.Degraded("The session is suspended, because the cluster does not respond. "
                    + "Its locks will be lost unless it is renewed in time.", data: data),
        };
    }
}
