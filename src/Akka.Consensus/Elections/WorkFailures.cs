using Akka.Consensus.Fencing;

namespace Akka.Consensus.Elections;

/// <summary>Reports the failures after which one loop of <see cref="WhileHeldExtensions"/> requests its lock again.</summary>
internal sealed class WorkFailures
{
    private StaleTokenException? _previous;
    private bool _wasForeign;

    public void Report(LockHandle held, Exception failure)
    {
        var refusal = failure is StaleTokenException stale && stale.Token == held.Token ? stale : null;
        var problem = refusal is not null && ProvesOtherGroup(refusal) ? RefusalText.OfOtherGroup(held.Name, refusal) : null;
        if (problem is null)
        {
            held.Log.Warning("The work under '{0}' failed after its lock was lost or its token was refused: {1}", held.Name,
                failure.Message);
        }
        else
        {
            held.ForeignTokens?.Report(problem);
            if (!_wasForeign)
                held.Log.Error("{0}", problem);
        }

        (_previous, _wasForeign) = (refusal, problem is not null);
    }

    // The lock was requested after the previous refusal, and a new grant is above all earlier tokens of its group. So if it is still
    // below the token that the guard had then, this group has not issued that token. A re-entrant grant repeats a token, and is not new.
    private bool ProvesOtherGroup(StaleTokenException refusal) =>
        _previous is { } previous && previous.Resource == refusal.Resource
        && previous.Token < refusal.Token && refusal.Token < previous.Newest;
}
