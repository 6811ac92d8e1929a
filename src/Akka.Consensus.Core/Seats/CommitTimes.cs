namespace Akka.Consensus.Core.Seats;

/// <summary>
/// Tells an acknowledged commit from a cancelled one. If a driver's timeout cancels the wait for a synchronous standby, PostgreSQL keeps
/// the commit, shows its rows, and reports success. So only an answer that comes before any timeout proves that a commit is durable.
/// Immutable.
/// </summary>
internal sealed record CommitTimes
{
    /// <summary>A slower insert is confirmed by an update. Drivers and proxies count their timeouts in whole seconds.</summary>
    public TimeSpan QuickInsert { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>The timeout of an update, whatever the application has set.</summary>
    public TimeSpan UpdateTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>An update that takes this part of its timeout is not trusted.</summary>
    public double UpdateMargin { get; init; } = 0.9;

    public RowUpdate Update(string stream, long number) => new(stream, number, UpdateTimeout);

    /// <summary>Whether a statement with an update has failed, or may have been cancelled.</summary>
    public bool Fails(CheckRows check, Outcome outcome)
    {
        if (!outcome.Fails(check) && check.Duration >= UpdateMargin * UpdateTimeout)
        {
            outcome.Failure = $"The database did not acknowledge a commit within {UpdateMargin * UpdateTimeout.TotalSeconds:0} s. "
                + "It may be overloaded, or wait for a synchronous standby.";
        }

        return outcome.HasFailed;
    }
}
