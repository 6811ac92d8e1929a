using Akka.Consensus.Locks;

namespace Akka.Consensus.Cli;

/// <summary>How JSON shows state machines.</summary>
internal static class StateMachineRows
{
    public static StateMachinesJson ToJson(GroupStatus status) => new(status.AnsweredBy, GroupLines.CountStateMachines(status),
    [
        .. status.StateMachines.Select(m =>
            new StateMachineJson(m.Name, m.Node, Words.Of(m.Condition), m.Problem, m.Bytes, m.Limit, m.Version, m.VersionInEffect)),
    ]);
}
