using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using Akka.Event;

namespace Akka.Consensus.Actors;

/// <summary>Logs why a node with a new journal does not vote: once for each reason, and only if it persists.</summary>
internal sealed class AdmissionWatch(ConsensusSettings settings, ILoggingAdapter log)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    private TimeSpan? _since;
    private string? _said;

    public void Watch(Admission admission, TimeSpan now)
    {
        _since ??= now;
        if (admission.IsAdmitted && _said is not null)
            Say(settings.Join ? "This node was added to the group." : "Every voter has recorded this node's journal. This node now votes.");
        else if (!admission.IsAdmitted && admission.MismatchReportedBy is { } by)
            LogProblem($"{settings.NodeId} does not vote, because the journal in {settings.DataDirectory} is not the one that {by} has on "
                + "record for this voter. If the original journal still exists, stop this node and restore it. Otherwise start a node with "
                + $"--join, a new id and an empty data directory, then run `akka-consensus members replace {settings.NodeId} --with ID`.");
        else if (!admission.IsAdmitted && !admission.Missing.Any())
            Say($"This node is waiting to be added to the group. Run `akka-consensus members add {settings.NodeId}`.");
        else if (!admission.IsAdmitted && now - _since > Patience)
            Say($"A new group starts after each of its voters has been started once. Still waiting for: {Names(admission.Missing)}.");
    }

    private static string Names(IEnumerable<NodeId> nodes) => string.Join(", ", nodes);

    private void Say(string what)
    {
        if (_said == what)
            return;
        _said = what;
        log.Info("{0}", what);
    }

    private void LogProblem(string what)
    {
        if (_said == what)
            return;
        _said = what;
        log.Error("{0}", what);
    }
}
