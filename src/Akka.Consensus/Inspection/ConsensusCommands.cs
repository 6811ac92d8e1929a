using Akka.Consensus.Security;

namespace Akka.Consensus.Inspection;

/// <summary>
/// Runs the read-only commands of <c>akka-consensus</c> inside an application, such as in a palette of Petabridge.Cmd, and returns the
/// lines that the tool prints. Thread-safe.
/// </summary>
/// <param name="locks">The locks of an ActorSystem, or of the TestKit.</param>
public sealed class ConsensusCommands(IReplicatedLocks locks)
{
    private const int Events = 50;

    private readonly ConsensusInspector _inspector = new(locks);

    /// <summary>The names of the commands. <c>history</c> takes the name of a lock, and <c>locks</c> may.</summary>
    public static IReadOnlyList<string> Names { get; } =
        ["status", "blockers", "top", "locks", "sessions", "log", "history", "cluster", "state-machines"];

    /// <summary>Runs a command.</summary>
    /// <param name="name">One of <see cref="Names"/>.</param>
    /// <param name="arguments">Its arguments.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>Its lines, without control characters.</returns>
    /// <exception cref="ArgumentException">There is no such command, or its arguments are wrong.</exception>
    /// <exception cref="ConsensusUnavailableException">No answer arrived in time.</exception>
    /// <exception cref="OperationRefusedException">A voter has a release that does not know the command.</exception>
    public async Task<IReadOnlyList<string>> RunAsync(string name, IReadOnlyList<string>? arguments = null,
        CancellationToken cancellationToken = default)
    {
        var stop = cancellationToken;
        var lines = (name, arguments ?? []) switch
        {
            ("status", []) => Marked(await _inspector.GetSummaryAsync(stop).ConfigureAwait(false), GroupLines.Of),
            ("blockers", []) => Marked(await _inspector.GetContentionAsync(stop).ConfigureAwait(false), LockLines.Of),
            ("top", []) => Marked(await _inspector.GetActivityAsync(stop).ConfigureAwait(false), LockLines.Of),
            ("locks", []) => LockLines.Of(await locks.ListAsync(cancellationToken: stop).ConfigureAwait(false)),
            ("locks", [var one]) => LockLines.Of(await locks.DescribeAsync(one, cancellationToken: stop).ConfigureAwait(false)),
            ("sessions", []) => LockLines.Of(await locks.ListSessionsAsync(cancellationToken: stop).ConfigureAwait(false)),
            ("log", []) => await EventsAsync(name: null, stop).ConfigureAwait(false),
            ("history", [var one]) => await EventsAsync(one, stop).ConfigureAwait(false),
            ("cluster", [] or ["show"]) => GroupLines.OfMembers(await locks.GetStatusAsync(cancellationToken: stop).ConfigureAwait(false)),
            ("state-machines", []) => GroupLines.OfStateMachines(await locks.GetStatusAsync(cancellationToken: stop).ConfigureAwait(false)),
            _ => throw new ArgumentException(
                "the commands are: status, blockers, top, locks [NAME], sessions, log, history NAME, cluster, state-machines",
                    nameof(name)),
        };
        return [.. lines.Select(Printable.Text)];
    }

    internal static IEnumerable<string> Marked<T>(Reading<T> reading, Func<T, IEnumerable<string>> lines) =>
        Diagnosis.Caveat(reading) is { } caveat ? lines(reading.Value).Append(caveat) : lines(reading.Value);

    private async Task<IEnumerable<string>> EventsAsync(string? name, CancellationToken stop)
    {
        var (past, clients) = (await new EventReader(locks, name).LastAsync(Events, stop).ConfigureAwait(false), new ClientNames(locks));
        await clients.LearnAsync(past.Events, stop).ConfigureAwait(false);
        return LockLines.Of(past, clients);
    }
}
