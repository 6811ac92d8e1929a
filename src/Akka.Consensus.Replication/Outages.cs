namespace Akka.Consensus.Replication;

/// <summary>For the calls that run until they are cancelled.</summary>
internal static class Outages
{
    private const int RetryMilliseconds = 500;

    /// <summary>Repeats a call until it is answered. It must be safe to repeat.</summary>
    public static async Task<T> OutlastAsync<T>(Func<Task<T>> call, ClientRuntime runtime, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                return await call().ConfigureAwait(false);
            }
            catch (Exception outage)
                when (outage is ConsensusUnavailableException or ConsensusOverloadedException or OutcomeUnknownException)
            {
                await runtime.DelayAsync(TimeSpan.FromMilliseconds(RetryMilliseconds), cancellationToken).ConfigureAwait(false);
            }
        }
    }
}
