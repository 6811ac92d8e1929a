using Akka.Consensus.Clustering;
using Akka.Consensus.Clustering.Joining;
using Akka.Consensus.Clustering.Leases;
using Akka.Consensus.Clustering.Workarounds;
using Akka.Consensus.Locks;
using Akka.Consensus.Partitions;
using Akka.Consensus.Transactions.Runtime;
using Akka.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Akka.Consensus.Hosting;

/// <summary>
/// The check <c>akka.consensus.session</c>. Healthy while the process's session is held, or if there is none, because then no lock is held.
/// Degraded while the session is suspended, because the cluster has not responded for half its time to live. Also degraded by a lease
/// that stays refused, a second or wrong Akka cluster, an unrecognized version of Akka.NET, a stuck transaction, or a participant that
/// cannot recover or may lose a vote, and by a worker that keeps throwing, has a partition without an owner, or whose fencing guard has
/// another group's token. Sends no request.
/// </summary>
internal sealed class SessionHealthCheck : IAkkaHealthCheck
{
    /// <summary>Its name.</summary>
    public const string Name = "akka.consensus.session";

    /// <inheritdoc/>
    public Task<HealthCheckResult> CheckHealthAsync(AkkaHealthCheckContext context, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(context);
        var system = context.ActorSystem;
        var session = Of(ReplicatedLocks.Get(system).Session);
        string?[] problems =
        [
            JoinCheck.Of(system).Problem ?? MemberState.Of(system).SecondCluster,
            Consensus.Get(system).JournalProblem,
            LeaseOwners.Of(system).Problem,
            ParticipantProblems.Of(system).Degrading.FirstOrDefault(),
            Transactions.Runtime.ActiveTransactions.Get(system).DescribeStuck(Consensus.Get(system).Settings.TransactionStuckAfter),
            RefusedLeases.Of(system).Problems.ToList() is [var first, ..] refused ? $"Refused leases: {refused.Count}. {first}" : null,
            ((ReplicatedLocks)ReplicatedLocks.Get(system)).Client.ForeignTokens.Problem,
            WorkerProblems.Of(ReplicatedLocks.Get(system))?.Text,
            Workaround.ProblemOf(system),
        ];
        var text = string.Join(' ', problems.OfType<string>());
        return Task.FromResult(text.Length > 0 ? HealthCheckResult.Degraded($"{session.Description} {text}", data: session.Data) : session);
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
