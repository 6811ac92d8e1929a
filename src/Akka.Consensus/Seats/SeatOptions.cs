using Akka.Configuration;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Journal;
using static Akka.Consensus.SettingRanges;

namespace Akka.Consensus.Seats;

/// <summary>The settings below <c>akka.consensus.seats</c>. Immutable.</summary>
/// <param name="Times">The times of the protocol.</param>
/// <param name="DeleteDelay">How long a seat keeps the rows that a checkpoint has replaced.</param>
/// <param name="RestoreFrom">The backup from which a group with seats begins; empty for none.</param>
/// <param name="ClearedLoss">See <see cref="NodeStatus.ClearedLoss"/>.</param>
internal sealed record SeatOptions(SeatSettings Times, TimeSpan DeleteDelay, string RestoreFrom, long ClearedLoss)
{
    // Each row of the table of seats repeats it.
    private const int MaxApplicationLength = 64;

    /// <summary>The name of the application, which all holders of the group's seats must share; empty for no check.</summary>
    public string Application { get; private init; } = "";

    public static SeatOptions Read(Config config, double clockDrift) => new(new(Positive(config, "seats.takeover-wait"), clockDrift),
        Positive(config, "seats.delete-delay"), DataDirectoryPath.Expand(config.GetString("seats.restore-from", "") ?? ""),
        AtLeast(0, config, "seats.cleared-loss"))
    {
        Application = PlainText.Shorten(config.GetString("seats.application", "") ?? "", MaxApplicationLength),
    };
}
