using Akka.Actor;

namespace Akka.Consensus.Journal.Plugin;

/// <summary>What the plugin's rows tell about a group, so that empty data directories do not bootstrap a second one beside it.</summary>
/// <remarks>
/// A group exists once it has elected a leader. In every release, a leader stores its ballot before it does anything else, under the
/// persistence id of its proposer. The other roles' rows prove nothing, because a bootstrap that never completed leaves them too.
/// </remarks>
/// <param name="HasExisted">Whether a group with this name has kept its journals in this database.</param>
/// <param name="Notice">A warning for the node's log; null if there is none.</param>
internal sealed record PluginGroup(bool HasExisted, string? Notice)
{
    // Begins the seats' persistence ids after the group's name.
    private const string OfSeats = "#seat";

    /// <summary>Whether voters with <c>journal.store = plugin</c> have formed a group with this name. Seats do not count.</summary>
    /// <exception cref="IOException">The database cannot be reached.</exception>
    public static bool Exists(PluginDatabase journal, string group) => Leaders(Streams(journal, group), group).Any();

    /// <summary>Asks the database for a node with <c>journal.store = plugin</c>, before that node has stored anything.</summary>
    /// <exception cref="IOException">The database cannot be reached.</exception>
    public static PluginGroup Find(Settings system, string journalPluginId)
    {
        var node = system.Config.GetConfig("akka.consensus");
        var group = node.GetString("group");
        List<string> streams;
        try
        {
            streams = Streams(PluginDatabase.Of(system.Config.GetConfig(journalPluginId), system.Setup), group);
        }
        catch (ConsensusConfigurationException)
        {
            // Earlier releases ran on every database of the plugin.
            return new PluginGroup(HasExisted: false, node.GetBoolean("join") ? null
                : $"This node cannot search the database of '{journalPluginId}' for an existing group. Set akka.consensus.join = on "
                + "after the first installation. Otherwise, empty data directories would bootstrap a second group.");
        }

        var leaders = Leaders(streams, group).ToList();
        var hasExisted = leaders.Count > 0 || streams.Exists(IsOfSeats);

        // A former id is refused with an empty directory. So it takes new ids, which is how an operator asks for a new group.
        var founders = node.GetStringList("members", []);
        var isNew = !streams.Exists(stream => stream.StartsWith($"{node.GetString("node-id")}/", StringComparison.Ordinal));
        var isSecond = hasExisted && isNew && founders.Count > 0 && !node.GetBoolean("join") && !leaders.Intersect(founders).Any();
        return new PluginGroup(hasExisted, !isSecond ? null
            : $"The database of '{journalPluginId}' already contains a group '{group}', and akka.consensus.members names other voters. "
            + "They form a new group. To keep the former group's state, restore a backup instead.");
    }

    /// <summary>The group's persistence ids, each from its node's id on.</summary>
    private static List<string> Streams(PluginDatabase journal, string group)
    {
        var prefix = $"{PluginDatabase.Prefix}{group}/";
        return journal.FindIds(prefix).ConvertAll(id => id[prefix.Length..]);
    }

    private static IEnumerable<string> Leaders(List<string> streams, string group)
    {
        var proposer = $"/{group}-proposer";
        return streams.Where(stream => !IsOfSeats(stream) && stream.EndsWith(proposer, StringComparison.Ordinal))
            .Select(stream => stream[..^proposer.Length]);
    }

    private static bool IsOfSeats(string stream) => stream.StartsWith(OfSeats, StringComparison.Ordinal);
}
