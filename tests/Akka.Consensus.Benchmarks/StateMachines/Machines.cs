using System.Collections.Immutable;
using System.Diagnostics;

namespace Akka.Consensus.Benchmarks.StateMachines;

/// <summary>Counts its commands, and computes for each.</summary>
public sealed class Busy() : ReplicatedStateMachine<long, int, long>(0)
{
    private static readonly TimeSpan Work = TimeSpan.FromMilliseconds(3.4);

    /// <inheritdoc/>
    protected override (long State, long Answer) Apply(long state, int command)
    {
        for (var begun = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(begun) < Work;)
            Thread.SpinWait(20);
        return (state + command, state + command);
    }
}

/// <summary>Stores a text.</summary>
/// <param name="Key">Its key.</param>
/// <param name="Text">The text.</param>
public sealed record Note(string Key, string Text);

/// <summary>Texts by key, saved as JSON. Answers how many it has.</summary>
public sealed class Notes() : ReplicatedStateMachine<ImmutableDictionary<string, string>, Note[], int>([])
{
    /// <inheritdoc/>
    protected override (ImmutableDictionary<string, string> State, int Answer) Apply(ImmutableDictionary<string, string> state,
        Note[] command)
    {
        var next = state.SetItems(command.Select(note => KeyValuePair.Create(note.Key, note.Text)));
        return (next, next.Count);
    }
}
