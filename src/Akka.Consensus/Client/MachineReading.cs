using Akka.Consensus.Core;
using Akka.Consensus.Security;

namespace Akka.Consensus.Client;

/// <summary>Reads from a node's status how the state machines are. The texts are sentences about that node, and printable.</summary>
internal static class MachineReading
{
    private const int PercentToWarn = 80;

    private const string NoSnapshots =
        "The node cannot take snapshots, so its journal grows and backups fail. See its log for the cause.";

    /// <summary>What is wrong on the answering node, and what to do.</summary>
    public static List<string> Problems(this StatusAnswer status) =>
    [
        .. status.Of(status.Node).Where(r => r.Problem.Length > 0).Select(r => Printable.Text(r.Problem)),
        .. status.CannotSnapshot ? [NoSnapshots] : Array.Empty<string>(),
    ];

    /// <summary>Why the answering node is not ready, if a state machine has not caught up since the node's start; else null.</summary>
    public static string? FindCatchingUp(this StatusAnswer status) =>
        status.Of(status.Node).FirstOrDefault(r => r.IsCatchingUp) is { } behind
            ? $"The state machine '{Printable.Text(behind.Name)}' is still catching up after the node's start."
            : null;

    /// <summary>A warning for each state machine that is near its limit on the answering node.</summary>
    public static List<string> Warnings(this StatusAnswer status) =>
    [
        .. status.Of(status.Node).Where(r => r.Bytes > 0 && 100.0 * r.Bytes >= PercentToWarn * (double)r.Limit).Select(r =>
            $"The state machine '{Printable.Text(r.Name)}' uses {r.Bytes} of its {r.Limit} bytes. Remove data from it. "
            + "If the voters' memory sets the limit, give them more."),
    ];

    /// <summary>
    /// Whether a healthy voter answers for more state machines than the answering node. That never holds for all voters at once. Only
    /// problems are counted, because a status may leave out other reports.
    /// </summary>
    public static bool IsWorseThanAVoter(this StatusAnswer status) =>
        status.Voters.Any(v => v.Health == MemberHealth.Healthy && status.Stopped(v.Node) < status.Stopped(status.Node));

    /// <summary>Whether every voter serves a state machine and has reported the same state, and no learner is known to differ.</summary>
    public static bool VotersAgreeOn(this StatusAnswer status, string name)
    {
        var reports = status.Machines.Where(r => r.Name == name && status.Voters.Any(v => v.Node == r.Node)).ToList();

        if (status.Machines.Any(r => r.Name == name && r.Condition == StateMachineCondition.Differs))
            return false;

        // A condition lags behind the digests. Code of another version may save the same state in another form.
        return reports.Count > 0 && reports.Count == status.Voters.Count
            && reports.TrueForAll(r => r is { Condition: StateMachineCondition.Running, Digest: not null }
                && reports.TrueForAll(other => other.Checked == r.Checked && (other.Digest == r.Digest || other.Version != r.Version)));
    }

    private static IEnumerable<MachineReport> Of(this StatusAnswer status, NodeId node) => status.Machines.Where(r => r.Node == node);

    private static int Stopped(this StatusAnswer status, NodeId node) =>
        status.Of(node).Count(r => r is { IsServing: false, Problem.Length: > 0 });
}
