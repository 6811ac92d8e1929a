using System.Collections.Immutable;
using Akka.Consensus.Core.Configuration;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Members;

/// <summary>Writes the membership at the start of a snapshot, and reads it. Snapshots of version 1 have none.</summary>
internal static class MembershipCodec
{
    /// <summary>The bytes that <see cref="Write"/> writes.</summary>
    public static byte[] ToBytes(Membership membership)
    {
        var writer = new StateWriter();
        Write(writer, membership);
        return writer.ToArray();
    }

    /// <summary>Writes a membership.</summary>
    public static void Write(StateWriter writer, Membership membership)
    {
        // Negative, because a snapshot without a membership begins with a positive number.
        writer.Write(-membership.Level);
        writer.Write(membership.Group);
        writer.Write(membership.Epoch);
        writer.Write(membership.Revision);
        writer.Write(membership.Configuration);
        writer.WriteOptional(membership.FirstLeader?.Value);
        writer.Write(membership.Members.Length);
        foreach (var (id, role, since, journal) in membership.Members)
        {
            writer.Write(id.Value);
            writer.Write((long)role);
            writer.Write(since.Value);
            writer.Write(journal is null ? 0 : 1);
            if (journal is { } incarnation)
                writer.Write(incarnation);
        }

        WriteIds(writer, membership.Target);
        WriteIds(writer, membership.Former);
        WriteIds(writer, membership.Retired);
        if (membership.Level >= Versions.Third)
            writer.Write(membership.Lineage);
        if (membership.Level >= Versions.Fourth)
        {
            writer.Write(membership.RestoredAt);
            writer.Write(membership.Index.Value);
        }

        if (membership.Level >= Versions.Sixth)
            writer.Write(membership.HasSeats ? 1 : 0);
    }

    /// <summary>Reads the membership; null if the snapshot has none.</summary>
    /// <exception cref="InvariantException">The bytes are no snapshot, or one of a later version.</exception>
    public static Membership? Read(StateReader reader)
    {
        if (reader.IsAtEnd || reader.PeekNumber() >= 0)
            return null;
        var membership = ReadSecondVersion(reader);
        if (membership.Level >= Versions.Third)
            membership = membership with { Lineage = reader.ReadNumber() };
        if (membership.Level >= Versions.Fourth)
            membership = membership with { RestoredAt = reader.ReadNumber(), Index = new LogIndex(reader.ReadNumber()) };
        return membership.Level >= Versions.Sixth ? membership with { HasSeats = reader.ReadNumber() != 0 } : membership;
    }

    private static Membership ReadSecondVersion(StateReader reader) => new()
    {
        Level = Versions.RequireReadable(-reader.ReadInt()),
        Group = reader.ReadNumber(),
        Epoch = reader.ReadInt(),
        Revision = reader.ReadNumber(),
        Configuration = reader.ReadNumber(),
        FirstLeader = reader.ReadOptionalText() is { } leader ? new NodeId(leader) : null,
        Members = [.. Enumerable.Range(0, reader.ReadCount()).Select(_ => new Member(new NodeId(reader.ReadText()),
            (MemberRole)reader.ReadInt(), new LogIndex(reader.ReadNumber()), reader.ReadNumber() == 0 ? null : reader.ReadNumber()))],
        Target = ReadIds(reader),
        Former = ReadIds(reader),
        Retired = ReadIds(reader),
    };

    private static void WriteIds(StateWriter writer, ImmutableArray<NodeId> ids)
    {
        writer.Write(ids.Length);
        foreach (var id in ids)
            writer.Write(id.Value);
    }

    private static ImmutableArray<NodeId> ReadIds(StateReader reader) =>
        [.. Enumerable.Range(0, reader.ReadCount()).Select(_ => new NodeId(reader.ReadText()))];
}
