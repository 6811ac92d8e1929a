using System.Globalization;
using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Core.Locks;

/// <summary>
/// Describes a deadlock for people. The text becomes part of an answer and of the history, so for a long cycle it contains only the first
/// steps.
/// </summary>
internal static class DeadlockText
{
    private const int MaxSteps = 16;

    // Leaves room for one step with the longest names, and for the end of the sentence.
    private const int MaxCharacters = LockRequest.MaxTextLength - 48;

    public static string Of(IReadOnlyList<WaitForGraph.Step> cycle, Func<SessionId, string> describe)
    {
        var text = "";
        var told = 0;
        for (; told < Math.Min(cycle.Count, MaxSteps); told++)
        {
            var (step, next) = (cycle[told], cycle[(told + 1) % cycle.Count].Waiter);
            var words = $"{(told > 0 ? "; " : "")}{Name(step.Waiter, describe)} waits for '{step.Name}', which needs "
                + $"{Name(next, describe)}";
            if (told > 0 && text.Length + words.Length > MaxCharacters)
                break;
            text += words;
        }

        return told == cycle.Count
            ? text : string.Create(CultureInfo.InvariantCulture, $"{text}; and {cycle.Count - told} more, back to the first");
    }

    private static string Name(OwnerId ownerId, Func<SessionId, string> describe) => ownerId.IsExplicit
        ? string.Create(CultureInfo.InvariantCulture, $"owner {ownerId.Id} of {describe(ownerId.Session)}")
        : string.Create(CultureInfo.InvariantCulture, $"request {-ownerId.Id} of {describe(ownerId.Session)}");
}
