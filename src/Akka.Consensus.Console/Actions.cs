using System.Globalization;
using Akka.Actor;
using Akka.Consensus.Client;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Inspection;
using Microsoft.AspNetCore.Http;

namespace Akka.Consensus.WebConsole;

/// <summary>An action that still fits what the operator has seen.</summary>
/// <param name="Title">Its name, as on its button.</param>
/// <param name="Effects">What will happen.</param>
/// <param name="RunAsync">Carries it out in an operator's name, and says what has happened.</param>
internal sealed record Plan(string Title, IReadOnlyList<string> Effects, Func<string, Task<string>> RunAsync);

/// <summary>What operators can do. The address of an action names what was shown: a token, a client, or the leader's ballot.</summary>
internal static class Actions
{
    private const string Fencing = "Its process keeps running until it is notified. Until then, only fencing tokens protect the resource.";

    /// <summary>Each throws <see cref="OperationRefusedException"/> if what was shown no longer holds.</summary>
    public static IReadOnlyList<(string Route, Func<ActorSystem, IQueryCollection, Task<Plan>> Plan)> All { get; } =
    [
        ("take-away", TakeAwayAsync), ("end-session", EndSessionAsync), ("transfer", TransferAsync), ("drain", DrainAsync),
        ("leave", (system, query) => RemoveAsync(system, query, isGraceful: true)),
        ("down", (system, query) => RemoveAsync(system, query, isGraceful: false)),
    ];

    public static long Number(IQueryCollection query, string key, long? absent = null) =>
        long.TryParse(query[key], NumberStyles.None, CultureInfo.InvariantCulture, out var number) && Command.IsInRange(number) ? number
            : absent is { } usual && !query.ContainsKey(key) ? usual
            : throw new BadHttpRequestException($"'{key}' must be the number of a session.");

    private static string Text(IQueryCollection query, string key) =>
        query[key].ToString() is [_, ..] text ? text : throw new BadHttpRequestException($"The URL lacks the parameter '{key}'.");

    private static async Task<Plan> TakeAwayAsync(ActorSystem system, IQueryCollection query)
    {
        var (locks, name, shown) = (ReplicatedLocks.Get(system), Text(query, "name"), Text(query, "token"));
        if (!ResourceName.IsValid(name))
            throw new BadHttpRequestException("The name of a lock must have 1 to 512 bytes.");
        var details = await locks.DescribeAsync(name).ConfigureAwait(false);
        var changed =
            new OperationRefusedException($"The holder has changed. '{name}' is no longer held with token {shown}. Nothing was changed.");
        var holder = details.Holders.FirstOrDefault(h => $"{h.Token}" == shown) ?? throw changed;
        return new Plan("Force-release",
        [
            $"{Words.Who(holder)} loses '{name}', which it has held for {Words.Of(holder.Age)} with token {shown}. It also loses the locks "
                + "that it got together with this one, and its owner's places in queues.",
            Fencing,
            details.Waiters is [var next, ..]
                ? $"{Words.Who(next)} is next, of {Words.Count(details.Waiting, "waiter")}. A lock delay, if set, applies first."
                : "No requests are waiting for the lock.",
        ], async by => await locks.ForceReleaseAsync(name, holder.Token!.Value, by).ConfigureAwait(false)
            ? $"'{name}' was force-released from {Words.Who(holder)}."
            : throw changed);
    }

    private static async Task<Plan> EndSessionAsync(ActorSystem system, IQueryCollection query)
    {
        var (locks, number) = (ReplicatedLocks.Get(system), Number(query, "session"));
        var ended = new OperationRefusedException(
            $"Session {number} of that client has already expired or been closed. Nothing was changed.");

        // After a restore, another client's session may have the same number.
        var session = (await locks.ListSessionsAsync().ConfigureAwait(false))
            .FirstOrDefault(s => s.Session == number && s.Client == query["client"]) ?? throw ended;
        return new Plan("End session",
        [
            $"{session.Node ?? Words.Process(session.Client)} loses session {number}, and with it all its locks, leases and "
                + $"places in queues: {session.Requests} at present.",
            Fencing,
            "Its next request opens a new session.",
        ], async by => await EndAsync(by).ConfigureAwait(false) ? $"Session {number} was closed." : throw ended);

        async Task<bool> EndAsync(string by)
        {
            try
            {
                return await locks.EndSessionAsync(number, by).ConfigureAwait(false);
            }
            catch (ConsensusUnavailableException)
            {
                // The console's own session gets no answer when it has ended itself.
                if ((await locks.ListSessionsAsync().ConfigureAwait(false)).Any(s => s.Session == number))
                    throw;
                return true;
            }
        }
    }

    private static async Task<Plan> TransferAsync(ActorSystem system, IQueryCollection query)
    {
        var (node, status) = await NodeAsync(system, query).ConfigureAwait(false);
        return new Plan("Make leader",
            [$"{status.Leader} transfers the leadership to {node}.", "Requests pause briefly. No lock is lost."],
            async _ =>
            {
                await ConsensusMembers.Get(system).TransferLeadershipAsync(node).ConfigureAwait(false);
                return $"{node} leads.";
            });
    }

    private static async Task<Plan> DrainAsync(ActorSystem system, IQueryCollection query)
    {
        var (node, status) = await NodeAsync(system, query).ConfigureAwait(false);
        return new Plan("Drain",
        [
            $"{node} {(node == status.Leader ? "hands over its leadership, and " : "")}avoids leading until it restarts.",
            "It still votes, unless a learner takes its vote. No lock is lost.",
            $"You can then stop it. {HealthReading.ToleranceSentence(status.ToleratedFailures)}",
        ], async _ =>
        {
            await ConsensusMembers.Get(system).DrainAsync(node).ConfigureAwait(false);
            return $"{node} is drained, and can be stopped safely.";
        });
    }

    private static async Task<Plan> RemoveAsync(ActorSystem system, IQueryCollection query, bool isGraceful)
    {
        var removal = new MemberRemoval(ReplicatedLocks.Get(system), Text(query, "member"), isGraceful, isForced: false);
        var member = await removal.CheckAsync(CancellationToken.None).ConfigureAwait(false);
        return new Plan(isGraceful ? "Leave" : "Down",
        [
            isGraceful
                ? $"{member.Name} hands over its singletons and shards, and leaves the Akka cluster."
                : $"{member.Name} is downed. Its singletons and shards start elsewhere when their leases are released or expire.",
            "Its process exits, and rejoins if it is restarted. The group keeps its quorum.",
        ], by => removal.RunAsync(by, CancellationToken.None));
    }

    private static async Task<(string Node, Locks.GroupStatus Status)> NodeAsync(ActorSystem system, IQueryCollection query)
    {
        var status = await ReplicatedLocks.Get(system).GetStatusAsync().ConfigureAwait(false);
        if (status.Ballot != Text(query, "ballot"))
            throw new OperationRefusedException("The leader has changed since that page was shown. Nothing was changed.");
        var members = (await ConsensusMembers.Get(system).ListAsync().ConfigureAwait(false)).Members;
        return (members.FirstOrDefault(m => m.Id == query["node"])?.Id ?? throw new OperationRefusedException("That node is not a member."),
            status);
    }
}
