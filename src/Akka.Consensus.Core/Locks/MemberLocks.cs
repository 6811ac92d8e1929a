using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Core.Locks;

/// <summary>The id of a member of an Akka cluster, and the session that holds its lock.</summary>
internal readonly record struct MemberLock(string Id, SessionId Session);

/// <summary>The members of all Akka clusters that hold their own locks. The leader gets the whole list after each change.</summary>
internal sealed record MemberLocks(IReadOnlyList<MemberLock> All) : IWatched
{
    public const string Prefix = "akka.cluster/member/";

    public static bool Includes(string name) => name.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>A holder without a value is another member, which has waited for the lock.</summary>
    public static MemberLocks Of(LockTable table) => new([.. table.View(only: null, after: Prefix).TakeWhile(held => Includes(held.Name))
        .Where(held => held.Value is not null).Select(held => new MemberLock(held.Name[Prefix.Length..], held.Holder.Session))]);
}
