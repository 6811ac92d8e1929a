using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;

namespace Akka.Consensus.Simulation.Log.Mutants;

/// <summary>A client that comes back under its name numbers its attempts to open a session as it did before.</summary>
internal sealed class AttemptsNumberedAsBefore : LogCores
{
    public override LockClient NewClient(ClientId self, ClientSecret secret, ClientSettings settings, Backoff backoff, long firstAttempt) =>
        new(self, secret, settings, backoff);
}

/// <summary>A client that hears nothing asks again much later than it should.</summary>
internal sealed class AsksAgainLate : LogCores
{
    public override LockClient NewClient(ClientId self, ClientSecret secret, ClientSettings settings, Backoff backoff, long firstAttempt) =>
        new(self, secret, settings with { RetryInterval = 10 * settings.RetryInterval }, backoff, firstAttempt);
}

/// <summary>A client that asks again late, even when it is told who the new leader is.</summary>
internal sealed class IgnoresNewLeader : LogCores
{
    public override LockClient NewClient(ClientId self, ClientSecret secret, ClientSettings settings, Backoff backoff, long firstAttempt) =>
        new Wrong(self, secret, settings with { RetryInterval = 10 * settings.RetryInterval }, backoff, firstAttempt);

    private sealed class Wrong(ClientId self, ClientSecret secret, ClientSettings settings, Backoff backoff, long firstAttempt)
        : LockClient(self, secret, settings, backoff, firstAttempt)
    {
        protected override bool MayFollow(TimeSpan now) => false;
    }
}

/// <summary>A client that forgets for how long its application asked to hold a lock.</summary>
internal sealed class LongestHoldForgotten : LogCores
{
    public override AcquireTerms Kept(AcquireTerms terms) => terms with { MaxHold = null };
}
