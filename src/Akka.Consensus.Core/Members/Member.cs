using Akka.Consensus.Core.Configuration;

namespace Akka.Consensus.Core.Members;

/// <summary>A member of a group.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Role">What it does.</param>
/// <param name="Since">The index of the entry that gave it this role; 0 for a founder.</param>
/// <param name="Journal">The incarnation of its journal; null if the log does not record one. It votes with no other journal.</param>
internal sealed record Member(NodeId Id, MemberRole Role, LogIndex Since, long? Journal);
