using Akka.Consensus.Core;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Simulation.Checks;

/// <summary>A lock delay: a lock that is not granted for a while after its owner was lost.</summary>
/// <param name="Token">The owner's token.</param>
/// <param name="Name">The lock.</param>
/// <param name="Delay">The duration of the delay.</param>
internal readonly record struct ReferenceLoss(FencingToken Token, string Name, TimeSpan Delay);

/// <summary>Derives the lost locks from the holders before and after each command, independently of the product.</summary>
internal sealed class ReferenceLosses
{
    private readonly Dictionary<FencingToken, (ReferenceLoss Loss, LogIndex At)> _keptBack = [];
    private List<(string Name, ReferenceClaim Claim)> _held = [];

    /// <summary>The current lock delays.</summary>
    public IEnumerable<ReferenceLoss> KeptBack => _keptBack.Values.Select(k => k.Loss);

    /// <summary>Called after the reference has applied a chosen command.</summary>
    /// <param name="index">The log index of the command.</param>
    /// <param name="command">The command.</param>
    /// <param name="held">The locks before it.</param>
    /// <param name="reference">The locks after it.</param>
    /// <returns>The new lock delays, and the lock whose delay has ended.</returns>
    public (IReadOnlyList<ReferenceLoss> Losses, string? Ended) Apply(
        LogIndex index, Command command, IReadOnlyDictionary<string, LockState> held, ReferenceLocks reference)
    {
        var losses = new List<ReferenceLoss>();
        if (command is not (SessionRequest { Body: Release { IsLost: false } } or CloseSession { IsLost: false }))
        {
            foreach (var (name, claim) in _held.Where(h => h.Claim.Request.Delay > TimeSpan.Zero
                && !reference.Holders(h.Name).Contains(h.Claim)))
                losses.Add(new ReferenceLoss(held[name].Of(claim.Owner)!.Value.Token, name, claim.Request.Delay));
        }

        foreach (var loss in losses)
        {
            // Each re-entry has its own delay. The longest applies, measured from the last loss.
            var longest = _keptBack.TryGetValue(loss.Token, out var before)
                && before.Loss.Delay > loss.Delay ? before.Loss.Delay : loss.Delay;
            _keptBack[loss.Token] = (loss with { Delay = longest }, index);
        }

        _held = [.. reference.Held.SelectMany(n => reference.Holders(n).Select(c => (n, c)))];
        return (losses, Ended(command, reference));
    }

    private string? Ended(Command command, ReferenceLocks reference)
    {
        var ended = command is EndDelay end ? end.Token : reference.Freed ?? default;
        if (!_keptBack.TryGetValue(ended, out var kept) || (command is EndDelay { At: var at } && at != kept.At))
            return null;
        _keptBack.Remove(ended);
        return kept.Loss.Name;
    }
}
