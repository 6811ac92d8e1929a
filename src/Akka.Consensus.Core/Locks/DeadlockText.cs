using System.Globalization;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Locks;

/// <summary>
/// Describes a deadlock for people. The text becomes part of an answer and of the history, so for a long cycle it contains only the first
/// steps.
/// </summary>
internal static class DeadlockText
{
    private const int MaxSteps = 16;
    private const int MaxLabel = 64;

    // Leaves room for one step with the longest names, and for the end of the sentence.
    private const int MaxCharacters = LockRequest.MaxTextLength - 48;

    public static string Of(IReadOnlyList<WaitForGraph.Step> cycle, Func<SessionId, string> describe,
        Func<OwnerId, Caller?>? callerOf = null)
    {
        var text = "";
        var told = 0;
        for (; told < Math.Min(cycle.Count, MaxSteps); told++)
        {
            var (step, next) = (cycle[told], cycle[(told + 1) % cycle.Count].Waiter);
            var words = $"{(told > 0 ? "; " : "")}{Name(step.Waiter, describe, callerOf)} waits for '{step.Name}', which needs "
                + $"{Name(next, describe, callerOf)}";
            if (told > 0 && text.Length + words.Length > MaxCharacters)
                break;
            text += words;
        }

        return told == cycle.Count
            ? text : string.Create(CultureInfo.InvariantCulture, $"{text}; and {cycle.Count - told} more, back to the first");
    }

    private static string Name(OwnerId ownerId, Func<SessionId, string> describe, Func<OwnerId, Caller?>? callerOf)
    {
        var caller = callerOf?.Invoke(ownerId);
        var place = caller?.Node ?? describe(ownerId.Session);
        if (caller?.Label is { } label)
            return $"{PlainText.Shorten(label, MaxLabel)} on {place}";
        return ownerId.IsExplicit
            ? string.Create(CultureInfo.InvariantCulture, $"owner {ownerId.Id} of {place}")
            : string.Create(CultureInfo.InvariantCulture, $"request {-ownerId.Id} of {place}");
    }
}
