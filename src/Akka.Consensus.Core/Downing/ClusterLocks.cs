namespace Akka.Consensus.Core.Downing;

/// <summary>
/// The reserved locks through which the members of an Akka cluster agree on their membership. Members of different versions share them, so
/// the names and values are part of the protocol. A member's id is <c>system@host:port#uid</c>, where the system's name
/// may be followed by a dot and an environment.
/// </summary>
internal static class ClusterLocks
{
    public const string Prefix = "akka.cluster/";
    public const string MemberPrefix = Locks.MemberLocks.Prefix;
    public const string LinkPrefix = Prefix + "link/";
    public const string QuarantinePrefix = Prefix + "quarantine/";
    public const string SeedPrefix = Prefix + "seed/";
    public const string DownedPrefix = Prefix + "downed/";

    // An operator holds one of these two to have a member removed.
    public const string DownRequestPrefix = Prefix + "request-down/";
    public const string LeaveRequestPrefix = Prefix + "request-leave/";

    /// <summary>Held while an operator removes a member, so that two operators cannot each count on the other's voter.</summary>
    public const string Operator = Prefix + "operator";

    /// <summary>Of the locks that describe the members for operators. No decision depends on them, or on a later name.</summary>
    public const string ViewPrefix = Prefix + "view/";

    /// <summary>Of <see cref="StoppedSingleton"/>. It sorts after <see cref="ViewPrefix"/>, because only operators read it.</summary>
    public const string StoppedSingletonPrefix = Prefix + "without-singleton/";

    /// <summary>The value of <see cref="Downed"/> from a witness that has proof. It needs no failure detector.</summary>
    public const string Exited = "Its process has exited.";

    // The two words have the same length, so one offset finds what follows them.
    private const string Up = "Up";
    private const string UpWithoutRetention = "up";

    public static bool IsReserved(string name) => name.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>Held by the member itself, with <see cref="ValueOf"/>. Others wait for it while that member is unreachable.</summary>
    public static string Member(string id) => MemberPrefix + id;

    /// <summary>Held by a member that cannot reach another. The value is the id of the other.</summary>
    public static string Link(string from, string to) => $"{LinkPrefix}{from}/{UidOf(to)}";

    /// <summary>Held by a member whose Akka.Remote has quarantined another. The value is the id of the other.</summary>
    public static string Quarantine(string by, string of) => $"{QuarantinePrefix}{by}/{UidOf(of)}";

    /// <summary>Held by a member that has reached a process at one of its seed nodes. The value is <c>address#uid</c>.</summary>
    public static string Seed(string by, string process) => $"{SeedPrefix}{by}/{UidOf(process)}";

    /// <summary>Its grant is the decision to down a member. The value is the reason.</summary>
    public static string Downed(string id) => DownedPrefix + id;

    /// <summary>Held by a member whose singleton has stopped, while the manager at this absolute path keeps the lease.</summary>
    public static string StoppedSingleton(string id, string manager) => StoppedSingletonPrefix + id + manager;

    /// <summary>Held while one end of a dead link is chosen.</summary>
    public static string Arbiter(string system) => $"{Prefix}arbiter/{system}";

    /// <summary>Held by the node that forms the cluster, until it holds its member lock.</summary>
    public static string Formation(string system) => $"{Prefix}formation/{system}";

    /// <summary>The value with which a member holds its own lock. It names the member's consensus node, if it has one.</summary>
    public static string ValueOf(NodeId? node, bool retains = true) => $"{(retains ? Up : UpWithoutRetention)} {node}".TrimEnd();

    /// <summary>Reads a value of <see cref="ValueOf"/>.</summary>
    public static NodeId? NodeIn(string value) => value.Length > Up.Length ? new NodeId(value[(Up.Length + 1)..]) : null;

    /// <summary>Whether the member with this value keeps Akka's system messages across a failed connection.</summary>
    public static bool RetainsMessages(string value) => value.StartsWith(Up, StringComparison.Ordinal);

    /// <summary>What follows a prefix in the name of a lock; null unless that begins with the id of a member of this system.</summary>
    public static string? IdIn(string name, string prefix, string system) =>
        name.StartsWith($"{prefix}{system}@", StringComparison.Ordinal) ? name[prefix.Length..] : null;

    /// <summary>The name of a member's ActorSystem. Clusters with different names may share one group.</summary>
    public static string SystemOf(string id) => id[..Math.Max(0, id.IndexOf('@'))];

    /// <summary>A member's address, <c>system@host:port</c>.</summary>
    public static string AddressOf(string id) => id.LastIndexOf('#') is >= 0 and var uid ? id[..uid] : id;

    /// <summary>Whether a lock below <see cref="Prefix"/> names a member. Without our provider, applications may use that prefix.</summary>
    public static bool NamesMember(string name) => IsReserved(name) && name.Contains('@') && name.Contains('#');

    private static string UidOf(string id) => id[(id.LastIndexOf('#') + 1)..];
}
