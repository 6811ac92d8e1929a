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
            Say(settings.Join ? "this node was added to the group" : "every voter knows this node's journal: it votes");
        else if (!admission.IsAdmitted && admission.MismatchReportedBy is { } by)
            LogProblem($"{settings.NodeId} does not vote: its journal in {settings.DataDirectory} is new, and {by} knows it with another "
                + "one. The promises in the old journal are lost. If the old journal still exists, stop this node and put it back. If "
                + "not, start a "
                + $"node with --join, a new id and an empty folder, then run: akka-consensus members replace {settings.NodeId} --with ID");
        else if (!admission.IsAdmitted && !admission.Missing.Any())
            Say($"this node waits to be added to the group: akka-consensus members add {settings.NodeId}");
        else if (!admission.IsAdmitted && now - _since > Patience)
            Say($"a new group votes when each of its voters has been started once; still waiting for: {Names(admission.Missing)}");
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
