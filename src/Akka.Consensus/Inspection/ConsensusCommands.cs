using Akka.Consensus.Security;
using Akka.Consensus.Serialization;
using Akka.Consensus.Transactions;

namespace Akka.Consensus.Inspection;

/// <summary>
/// Runs commands of <c>akka-consensus</c> inside an application, such as in a palette of Petabridge.Cmd, and returns the
/// lines that the CLI prints. They are read-only, unless <see cref="Operator"/> is set. Thread-safe.
/// </summary>
/// <param name="locks">The locks of an ActorSystem, or of the TestKit.</param>
public sealed class ConsensusCommands(IReplicatedLocks locks)
{
    private const int Events = 50;

    private readonly ConsensusInspector _inspector = new(locks);

    /// <summary>The names of the commands. <c>history</c> takes the name of a lock, and <c>locks</c> may.</summary>
    public static IReadOnlyList<string> Names { get; } =
    [
        "status", "blockers", "top", "locks", "sessions", "log", "history", "cluster", "partitions", "schedules", "state-machines",
        "transactions",
    ];

    /// <summary>A one-sentence description of each of the <see cref="Names"/>, for the help text of a command palette.</summary>
    public static IReadOnlyDictionary<string, string> Descriptions { get; } = new Dictionary<string, string>
    {
        ["status"] = "Show the group's health and recommended actions.",
        ["blockers"] = "List the lock holders that cause the most waiting.",
        ["top"] = "Show recent lock activity by name prefix.",
        ["locks"] = "List the application's locks, or show the holders and waiters of the named lock.",
        ["sessions"] = "List the open client sessions.",
        ["log"] = "Show the most recent lock events.",
        ["history"] = "Show the most recent events of the named lock.",
        ["cluster"] = "List the voters, or with 'members' or 'actors' the members, singletons and shards of the Akka cluster.",
        ["partitions"] = "Show how many partitions each replica owns, and which are unowned.",
        ["schedules"] = "Show each scheduled job's replica, last result and next time.",
        ["state-machines"] = "List the replicated state machines and their condition on each node.",
        ["transactions"] = "List the active transactions and why they wait, or with 'details' what each node and participant reports.",
    }.AsReadOnly();

    /// <summary>
    /// Enables <c>schedules run JOB</c>, <c>cluster down MEMBER</c> and <c>cluster leave MEMBER</c>, which are logged under this name. They
    /// use the process's rights, so set it only if all callers are operators.
    /// </summary>
    public string? Operator { get; init; }

    private string Actor =>
        Operator ?? throw new UnauthorizedAccessException("These commands are read-only. Set ConsensusCommands.Operator to allow changes.");

    /// <summary>Runs a command.</summary>
    /// <param name="name">One of <see cref="Names"/>.</param>
    /// <param name="arguments">Its arguments.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>Its lines, without control characters.</returns>
    /// <exception cref="ArgumentException">There is no such command, or its arguments are wrong.</exception>
    /// <exception cref="ConsensusUnavailableException">No answer arrived in time.</exception>
    /// <exception cref="OperationRefusedException">A voter runs a version that does not support the command, or the member
    /// cannot be removed.</exception>
    /// <exception cref="UnauthorizedAccessException">The command needs <see cref="Operator"/>, or the operator secret.</exception>
    public async Task<IReadOnlyList<string>> RunAsync(string name, IReadOnlyList<string>? arguments = null,
        CancellationToken cancellationToken = default)
    {
        var stop = cancellationToken;
        var lines = (name, arguments ?? []) switch
        {
            ("status", []) => Marked(await _inspector.GetSummaryAsync(stop).ConfigureAwait(false), GroupLines.Of),
            ("blockers", []) => Marked(await _inspector.GetContentionAsync(stop).ConfigureAwait(false), LockLines.Of),
            ("top", []) => Marked(await _inspector.GetActivityAsync(stop).ConfigureAwait(false), LockLines.Of),
            ("locks", [] or ["--all"] or ["--prefix", _]) => LockLines.Of(await LockSearch.ListAsync(
                locks, arguments is [_, var prefix] ? prefix : "", arguments is ["--all"], timeout: null, stop).ConfigureAwait(false)),
            ("locks", [var one]) => LockLines.Of(await locks.DescribeAsync(one, cancellationToken: stop).ConfigureAwait(false)),
            ("sessions", []) => LockLines.Of(
                await ((ReplicatedLocks)locks).ListSessionsAsync(withExamples: true, timeout: null, stop).ConfigureAwait(false)),
            ("log", []) => await EventsAsync(name: null, stop).ConfigureAwait(false),
            ("history", [var one]) => await EventsAsync(one, stop).ConfigureAwait(false),
            ("cluster", [] or ["show"]) => GroupLines.OfMembers(await locks.GetStatusAsync(cancellationToken: stop).ConfigureAwait(false)),
            ("cluster", ["members"]) =>
                Marked(await _inspector.ReadAsync(AkkaCluster.ReadAsync, stop).ConfigureAwait(false), ClusterLines.OfMembers),
            ("cluster", ["actors"]) =>
                Marked(await _inspector.ReadAsync(ClusterActors.ReadAsync, stop).ConfigureAwait(false), ClusterLines.Of),
            ("cluster", ["down" or "leave", _] or ["down" or "leave", _, "--force"]) =>
                [await RemoveAsync(arguments!, stop).ConfigureAwait(false)],
            ("partitions", []) =>
                Marked(await _inspector.ReadAsync(PartitionedWork.ReadAsync, stop).ConfigureAwait(false), PartitionedWork.Lines),
            ("schedules", []) => Marked(await _inspector.ReadAsync(ScheduledJob.ReadAsync, stop).ConfigureAwait(false), ScheduledJob.Lines),
            ("schedules", ["run", var job]) => [await ScheduleMap.RequestRunAsync(locks, job, Actor, stop).ConfigureAwait(false)],
            ("state-machines", []) => GroupLines.OfStateMachines(await locks.GetStatusAsync(cancellationToken: stop).ConfigureAwait(false)),
            ("transactions", []) => TransactionLines.Of(await TransactionsAsync(stop).ConfigureAwait(false)),
            ("transactions", ["details" or "--details"]) => TransactionLines.OfReports(await TransactionsAsync(stop).ConfigureAwait(false)),
            _ => throw new ArgumentException($"The command '{name}' is unknown, or has the wrong arguments. The commands are status, "
                + "blockers, top, locks [NAME | --prefix TEXT | --all], sessions, log, history NAME, "
                + "cluster [members | actors | down MEMBER | leave MEMBER], partitions, schedules [run JOB], state-machines and "
                + "transactions [details].",
                nameof(name)),
        };
        return [.. lines.Select(Printable.Text)];
    }

    internal static IEnumerable<string> Marked<T>(Reading<T> reading, Func<T, IEnumerable<string>> lines) =>
        Diagnosis.Caveat(reading) is { } caveat ? lines(reading.Value).Append(caveat) : lines(reading.Value);

    private Task<string> RemoveAsync(IReadOnlyList<string> arguments, CancellationToken stop) =>
        new MemberRemoval(locks, arguments[1], isGraceful: arguments[0] == "leave", isForced: arguments.Count > 2).RunAsync(Actor, stop);

    private async Task<IReadOnlyList<TransactionList>> TransactionsAsync(CancellationToken stop)
    {
        // Transactions need actors, so a simulation has none.
        if (locks is not ReplicatedLocks { System: { } system })
            return [];
        var patience = Consensus.Get(system).Settings.RequestTimeout;
        var lists = await TransactionLists.AskAsync(system, TransactionLines.Wait, patience).WaitAsync(stop).ConfigureAwait(false);
        return lists.Count > 0 ? lists : throw new ConsensusUnavailableException($"No node responded within {Durations.Text(patience)}.");
    }

    private async Task<IEnumerable<string>> EventsAsync(string? name, CancellationToken stop)
    {
        var (past, clients) = (await new EventReader(locks, name).LastAsync(Events, stop).ConfigureAwait(false), new ClientNames(locks));
        await clients.LearnAsync(past.Events, stop).ConfigureAwait(false);
        return LockLines.Of(past, clients);
    }
}
