using Akka.Actor;
using Akka.Consensus.Client;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Security;
using NodeAddress = Akka.Actor.Address;

namespace Akka.Consensus.Cli;

/// <summary>Whether one node does its part and reaches a quorum.</summary>
/// <param name="Contact">Its address.</param>
/// <param name="Node">Its id; null if it did not answer.</param>
/// <param name="Leader">The id of the leader that it knows; null if it knows none.</param>
/// <param name="Says">The result in one line.</param>
/// <param name="ExitCode">Zero if the node is healthy.</param>
internal sealed record NodeHealth(NodeAddress Contact, string? Node, string? Leader, string Says, int ExitCode)
{
    // The name of a lock that nobody acquires, so that the answer is short.
    private const string Probe = "akka.consensus.quorum";

    // A message can be lost, and a connection takes a moment. If there is no answer by then, the query is repeated.
    private static readonly TimeSpan Step = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    /// <summary>How many more voters may fail according to the node; null if it did not answer.</summary>
    public int? ToleratedFailures { get; init; }

    /// <summary>One line for each state machine that is near its limit.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>Whether it has a problem and should stay in service: no other voter is better off, or it is not the cause.</summary>
    public bool IsDegraded { get; init; }

    public bool IsHealthy => ExitCode == ExitCodes.Success;

    /// <summary>
    /// Repeats the check until the node is healthy, because a change of leader may delay that, but only within the usual timeout of
    /// commands.
    /// </summary>
    public static async Task<NodeHealth> OfAsync(ActorSystem system, NodeAddress contact, CancellationToken stop)
    {
        var gateway = new NodeGateway(system, contact);
        NodeHealth? found = null;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(ClusterQuery.Patience);
        try
        {
            while (true)
            {
                // What the node has said explains more than one answer that is late.
                found = await LookAsync(gateway, contact, limit.Token) ?? found;
                if (found is { IsHealthy: true })
                    return found;
                await Task.Delay(Pause, limit.Token);
            }
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            return found ?? new NodeHealth(contact, null, null,
                $"{contact}: No voter responds. {gateway.Problem ?? "The node is slow."} Use --contact to name other nodes.",
                ExitCodes.Unavailable);
        }
    }

    /// <summary>For a node that is only a client. Unlike its gateway, its client finds the leader, and retries.</summary>
    public static async Task<bool> ReachesQuorumAsync(ActorSystem node, CancellationToken stop)
    {
        Task read = ReplicatedLocks.Get(node).ListAsync(Probe, timeout: 2 * Step, cancellationToken: stop);
        await read.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return read.IsCompletedSuccessfully;
    }

    private static async Task<bool> ReachesQuorumAsync(NodeGateway gateway, CancellationToken stop) =>
        await gateway.TryAskAsync<LockQueryAnswer>(
            (client, id) => new LockQuery(client, id, Probe, After: "", IsLinearizable: true), Step, stop) is not null;

    /// <summary>Checks once; null if the node does not answer.</summary>
    public static async Task<NodeHealth?> LookAsync(NodeGateway gateway, NodeAddress contact, CancellationToken stop)
    {
        if (await gateway.TryGetStatusAsync(Step, stop) is not { } status)
            return null;
        var (node, leader) = (status.Node.Value, status.IsLeaderHeard ? status.Leader.Node.Value : null);
        var (health, tolerated) = (status.Health, status.ToleratedFailures());
        if (health is MemberHealth.NotAdmitted or MemberHealth.NotVoting or MemberHealth.NotApplying)
            return Ill(HealthReading.Fault(health), ExitCodes.Failure);

        var heard = status.Voters.Where(v => v.IsHeard).Select(v => v.Node).ToList();
        if (heard.Count * 2 <= status.Voters.Count)
        {
            return Ill($"The node cannot reach a majority. Of {string.Join(", ", status.Voters.Select(v => v.Node))}, it reaches only "
                + $"{string.Join(", ", heard)}. Start the others, or check the network.");
        }

        if (leader is null)
            return Ill("The node can reach a majority, but no leader is elected. If this persists, see the nodes' logs.");
        if (health != MemberHealth.Healthy)
            return Ill(HealthReading.Fault(health));

        // What a node has heard may be slightly old. A read through it that a quorum confirms is up to date.
        if (!await ReachesQuorumAsync(gateway, stop))
            return Ill(
                $"The node can reach a majority, led by {leader}, but no quorum confirmed a read. If this persists, see the nodes' logs.");

        var does = status.Voters.Any(v => v.Node == status.Node) ? "votes" : "learns";
        if (status.FindCatchingUp() is { } behind)
            return Ill($"The node {does} and serves locks, but is not ready. {behind}");
        if (status.Problems() is [_, ..] problems)
        {
            return Ill($"The node {does} and serves locks. {string.Join(' ', problems)}", ExitCodes.Failure) with
            {
                IsDegraded = !status.IsWorseThanAVoter(),
            };
        }

        // The node stays ready: a stray node must not take a working group out of service.
        if (status.ForeignMembers.Count > 0)
            return Ill($"The node {does} and serves locks.", ExitCodes.Failure) with { IsDegraded = true };

        // An idle group writes nothing, so it confirms reads during an outage of its database.
        if (status.DatabaseProblem is not null)
            return Ill($"The node {does} and reaches a quorum.", ExitCodes.Failure) with { IsDegraded = true };

        return Found($"{node} {does} and reaches a quorum; {(leader == node ? "it" : leader)} leads.", ExitCodes.Success);

        NodeHealth Ill(string why, int exitCode = ExitCodes.Unavailable) => Found($"{node} at {contact}: {why}", exitCode);

        NodeHealth Found(string says, int exitCode)
        {
            string?[] sentences =
            [
                says, exitCode == ExitCodes.Unavailable || leader is null ? null : HealthReading.ToleranceSentence(tolerated),
                .. SecondGroup.Problems(status.ForeignMembers), status.DatabaseProblem is { } database ? Printable.Text(database) : null,
            ];
            return new(contact, node, leader, string.Join(' ', sentences.OfType<string>()), exitCode)
            {
                ToleratedFailures = tolerated,
                Warnings = [.. status.Warnings(), .. status.TransactionProblems],
            };
        }
    }
}
