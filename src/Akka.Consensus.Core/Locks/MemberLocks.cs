using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Core.Locks;

/// <summary>The members of all Akka clusters that hold their own locks. The leader gets the whole list after each change.</summary>
/// <param name="Sessions">The session of each member, by the member's id.</param>
internal sealed record MemberLocks(IReadOnlyDictionary<string, SessionId> Sessions) : IWatched
{
    public const string Prefix = "akka.cluster/member/";

    public static bool Includes(string name) => name.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>A holder without a value is another member, which has waited for the lock.</summary>
    public static MemberLocks Of(LockTable table) => new(table.View(only: null, after: Prefix).TakeWhile(held => Includes(held.Name))
        .Where(held => held.Value is not null).ToDictionary(held => held.Name[Prefix.Length..], held => held.Holder.Session));
}
