using System.Data.Common;

namespace Akka.Consensus.Journal;

/// <summary>
/// Has the database itself refuse the rows of a process that was replaced. A check in the process would not do: its statement may arrive
/// much later. Nor do the row numbers: a role that restarts reads the new ones, and the number of a deleted row is free again. Immutable.
/// </summary>
/// <param name="condition">An SQL condition that is true while this process holds the database; null for none.</param>
internal sealed class WriteFence(string? condition)
{
    /// <summary>For a database that the operating system locks for as long as the process lives.</summary>
    public static WriteFence None { get; } = new(condition: null);

    /// <summary>A condition for a DELETE statement.</summary>
    public string Condition => condition ?? "TRUE";

    /// <summary>The part of an INSERT statement that gives the values of its one row.</summary>
    public string Row(string values) => condition is null ? $"VALUES ({values})" : $"SELECT {values} WHERE {condition}";

    /// <summary>Runs a statement that was made with <see cref="Row"/>.</summary>
    /// <returns>The number of rows written.</returns>
    /// <exception cref="JournalException">The database has refused the row.</exception>
    public static int Write(DbCommand insert) => insert.ExecuteNonQuery() is > 0 and var rows
        ? rows
        : throw new JournalException("The journal's database is in use by another process, which has taken it over from this one.");
}
