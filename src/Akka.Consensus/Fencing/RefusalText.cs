using Akka.Consensus.Core.Locks;

namespace Akka.Consensus.Fencing;

/// <summary>Explains why a guard has refused a token, and what to do.</summary>
internal static class RefusalText
{
    public const string ResetInMemory = "restart the process that has the guard";

    private const string OtherGroup =
        "a token of another group, such as a restore drill, or a real group if this process uses WithConsensusForDevelopment";

    public static string ResetInTable(string table) => $"delete the resource's row from the table {table}";

    /// <summary>A token does not name its group, so a guard cannot tell the two causes apart.</summary>
    public static string OfStaleToken(string? resource, FencingToken token, FencingToken newest, string reset) =>
        $"The fencing token {token} is stale{For(resource)}, because {newest} was already accepted. "
        + "Usually the lock has a newer holder, so acquire it again. "
        + $"If the new token is still below {newest}, the guard has {OtherGroup}. {Remedy(reset)}";

    public static string OfOtherGroup(string lockName, StaleTokenException refusal) =>
        $"The work under '{lockName}' cannot write, because the fencing guard{For(refusal.Resource)} has {OtherGroup}. "
        + $"The guard has accepted {refusal.Newest}, but this group has only reached {refusal.Token}. {Remedy(refusal.Reset)}";

    // A guard that was reset accepts any token, so no former holder may be left.
    private static string Remedy(string reset) =>
        $"To reset the guard, stop all processes that write to the resource, {reset}, and start the writers of only one group.";

    private static string For(string? resource) => resource is null ? "" : $" for '{resource}'";
}
