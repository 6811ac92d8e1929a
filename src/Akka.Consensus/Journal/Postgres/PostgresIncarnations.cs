using System.Data.Common;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;

namespace Akka.Consensus.Journal.Postgres;

/// <summary>
/// Gives each id of a named node its own tables. The node gets a new id when it was removed or has lost its data directory, but it keeps
/// its database. The tables of the ids that do not run are named <c>former_SUFFIX_*</c>.
/// </summary>
/// <remarks>
/// <para>
/// No id forgets a vote or sees another's: tables are renamed, never dropped, and an id that returns gets its own back. The names and the
/// owner change in one transaction, so after a crash the database belongs entirely to one id, and the next start repeats the step.
/// </para>
/// <para>
/// The caller holds the advisory lock, so no process that is connected is displaced. One that is cut off may still run. The same
/// transaction changes the holder, which fences that process, and does not clear it, so the caller still waits for that process to stop.
/// </para>
/// </remarks>
internal static class PostgresIncarnations
{
    // The index is listed because its name must be unique too. The server generates free names for the other indexes.
    private static readonly string[] Relations = ["journal", "journal_rows", "snapshot"];

    /// <summary>Gives the database to this voter if it belongs to another id of the same node. Call this in a transaction.</summary>
    /// <returns>A notice for the operator; null if nothing has changed.</returns>
    public static string? Switch(DbConnection connection, string database, string voter)
    {
        if (PostgresSchema.Owner(connection) is not { } owner)
            return null;

        // Both begin with their group, so nodes of different groups are no namesakes.
        var (former, own) = (new NodeId(owner), new NodeId(voter));
        var hasReturned = PostgresSchema.Exists(connection, $"{PrefixOf(own)}journal");
        if (!NodeName.AreNamesakes(former, own) || !(hasReturned || NodeName.IsIncarnation(own)))
            return null;

        PostgresSchema.ChangeOwner(connection, voter);
        Rename(connection, from: "", to: PrefixOf(former));
        if (hasReturned)
            Rename(connection, from: PrefixOf(own), to: "");
        else
            PostgresSchema.CreateJournal(connection);
        return $"The database '{database}' had the journal of '{former}', and this node is now '{own}'. That journal is kept in the "
            + $"tables {PrefixOf(former)}*. While they exist, this node only joins an existing group, as with akka.consensus.join. "
            + "Drop them when that id is no longer a member.";
    }

    /// <summary>Whether the database has the journal of another id.</summary>
    public static bool HasFormer(DbConnection connection) =>
        connection.Query("SELECT count(*) FROM pg_class WHERE relname ~ '^former_.+_journal$' AND pg_table_is_visible(oid)") is > 0L;

    // Only hex digits of an id become a part of a statement.
    private static string PrefixOf(NodeId id) =>
        $"former_{(NodeName.IsIncarnation(id) ? id.Value.Split(NodeName.Separator)[^1] : "first")}_";

    private static void Rename(DbConnection connection, string from, string to)
    {
        foreach (var relation in Relations)
            connection.Query($"ALTER TABLE IF EXISTS {from}{relation} RENAME TO {to}{relation}");
    }
}
