using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;

namespace Akka.Consensus.Simulation.Log.Mutants;

/// <summary>A client that restarts under the same name reuses the numbers of its attempts to open a session.</summary>
internal sealed class AttemptsNumberedAsBefore : LogCores
{
    public override LockClient NewClient(ClientId self, ClientSecret secret, ClientSettings settings, Backoff backoff, long firstAttempt) =>
        new(self, secret, settings, backoff);
}

/// <summary>A client that gets no answer retries much later than it should.</summary>
internal sealed class AsksAgainLate : LogCores
{
    public override LockClient NewClient(ClientId self, ClientSecret secret, ClientSettings settings, Backoff backoff, long firstAttempt) =>
        new(self, secret, settings with { RetryInterval = 10 * settings.RetryInterval }, backoff, firstAttempt);
}

/// <summary>A client that retries late, even when it is notified of the new leader.</summary>
internal sealed class IgnoresNewLeader : LogCores
{
    public override LockClient NewClient(ClientId self, ClientSecret secret, ClientSettings settings, Backoff backoff, long firstAttempt) =>
        new Wrong(self, secret, settings with { RetryInterval = 10 * settings.RetryInterval }, backoff, firstAttempt);

    private sealed class Wrong(ClientId self, ClientSecret secret, ClientSettings settings, Backoff backoff, long firstAttempt)
        : LockClient(self, secret, settings, backoff, firstAttempt)
    {
        protected override bool MayFollowRedirect(TimeSpan now) => false;
    }
}

/// <summary>A client that ignores the maximum hold time that its application requested.</summary>
internal sealed class LongestHoldForgotten : LogCores
{
    public override AcquireTerms Kept(AcquireTerms terms) => terms with { MaxHold = null };
}
