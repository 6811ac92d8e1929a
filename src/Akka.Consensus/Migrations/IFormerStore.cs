namespace Akka.Consensus.Migrations;

/// <summary>A voter's journal in one of the former stores <c>sqlite</c>, <c>postgresql</c> and <c>plugin</c>.</summary>
/// <remarks>All of them have the same rows under the same numbers as the log file, and share its high-water mark.</remarks>
internal interface IFormerStore : IDisposable
{
    /// <summary>The journal's name in messages to an operator.</summary>
    string Name { get; }

    /// <summary>Checks that the journal belongs to the data directory, and keeps other processes from writing to it.</summary>
    /// <param name="hadRows">Whether the directory's high-water mark records a row.</param>
    /// <exception cref="Journal.JournalException">It is another directory's journal, or is in use.</exception>
    FormerContent Claim(bool hadRows);

    /// <summary>The number of the last row of each role that has had rows.</summary>
    List<(string Role, long Last)> ReadRoles();

    /// <summary>Some of a role's rows from a number on, in order; none at the end.</summary>
    List<(long Number, byte[] Row)> ReadPage(string role, long from);

    /// <summary>The serialized snapshot; null if there is none, or if it is in <c>snapshots.db</c> already.</summary>
    byte[]? ReadSnapshot(string learner);

    /// <summary>Keeps a former release from voting with these rows, which are about to become outdated. Deletes nothing.</summary>
    void Retire();
}

/// <summary>What a former store contains.</summary>
/// <param name="HasJournal">Whether it has this voter's journal.</param>
/// <param name="HasGroup">Whether it shows that a group has existed, whatever this voter's journal says.</param>
internal readonly record struct FormerContent(bool HasJournal, bool HasGroup);
