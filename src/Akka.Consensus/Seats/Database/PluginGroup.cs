namespace Akka.Consensus.Seats.Database;

/// <summary>What the plugin's rows tell about a group, so that no second one is begun beside it.</summary>
internal static class PluginGroup
{
    /// <summary>Whether voters with the former store <c>plugin</c> have formed a group with this name.</summary>
    /// <remarks>
    /// A group exists once it has elected a leader, which stores its ballot first, under the persistence id of its proposer. The other
    /// roles' rows prove nothing, because a bootstrap that never completed leaves them too.
    /// </remarks>
    /// <exception cref="IOException">The database cannot be reached.</exception>
    public static bool Exists(PluginDatabase journal, string group, bool countsSeats = false)
    {
        var prefix = $"{PluginDatabase.Prefix}{group}/";
        return journal.FindIds(prefix).Exists(id => id.StartsWith($"{prefix}#seat", StringComparison.Ordinal)
            ? countsSeats
            : id.EndsWith($"/{group}-proposer", StringComparison.Ordinal));
    }
}
