using System.Text.RegularExpressions;
using Akka.Consensus.Serialization;
using Akka.Consensus.Transactions.Runtime;

namespace Akka.Consensus.Inspection;

/// <summary>Reads the names of participants and nodes in the reports of transactions.</summary>
internal static partial class ParticipantNames
{
    /// <summary>The name as the application wrote it: <c>wallet/ada</c> for an entity, or the path below <c>/user</c>.</summary>
    public static string Short(string name)
    {
        if (MovableParticipants.EntityIdIn(name) is { } id)
            return $"{Uri.UnescapeDataString(MovableParticipants.RouteOf(name).Split(':', 2)[1])}/{id}";
        if (EntityPath().Match(name) is { Success: true } entity)
            return Uri.UnescapeDataString($"{entity.Groups["type"]}/{entity.Groups["id"]}");
        return UserPath().Match(name) is { Success: true } path ? path.Groups["path"].Value : name;
    }

    /// <summary>The host and port in an address or an actor path; null if it has none.</summary>
    public static string? HostOf(string path) => Host().Match(path) is { Success: true } found ? found.Groups["host"].Value : null;

    /// <summary>The names in a coordinator's or caller's <see cref="TransactionStatus.Awaited"/>. An id may contain a comma.</summary>
    public static List<string> AwaitedBy(TransactionStatus coordinator)
    {
        var names = Separator().Split(coordinator.Awaited).Where(name => name.Length > 0).ToList();

        // A list that was cut ends within a name.
        return coordinator.Awaited.Length >= TransactionStatus.MaxAwaitedLength - 1 ? names[..^1] : names;
    }

    /// <summary>Whether a report is that of the participant that a transaction has enlisted under this name.</summary>
    public static bool IsFrom(TransactionStatus report, string name) => name == (report.Participant ?? report.Place);

    [GeneratedRegex("^akka[^/]*//[^/]*/system/[^/]+/(?<type>[^/]+)/[^/]+/(?<id>[^/]+)")]
    private static partial Regex EntityPath();

    [GeneratedRegex("^(akka[^/]*//|singleton:)[^/]*/(user/)?(?<path>.+)")]
    private static partial Regex UserPath();

    [GeneratedRegex("^akka[^/]*//[^/@]*@(?<host>[^/]+)")]
    private static partial Regex Host();

    [GeneratedRegex(@", (?=entity:|singleton:|akka[.\w]*://|acceptor )")]
    private static partial Regex Separator();
}
