using System.Collections.Immutable;

namespace Akka.Consensus.MultiNode.Tests.StateMachines;

/// <summary>Sets the parent of a node, and answers its depth. Two commands can make a cycle, which overflows the stack.</summary>
public sealed class Tree() : ReplicatedStateMachine<ImmutableDictionary<int, int>, (int Child, int Parent), int>([])
{
    /// <inheritdoc/>
    protected override (ImmutableDictionary<int, int> State, int Answer) Apply(ImmutableDictionary<int, int> state,
        (int Child, int Parent) command)
    {
        var next = state.SetItem(command.Child, command.Parent);
        return (next, Depth(next, command.Child));
    }

    private static int Depth(ImmutableDictionary<int, int> parents, int node) =>
        parents.TryGetValue(node, out var parent) ? 1 + Depth(parents, parent) : 0;
}
