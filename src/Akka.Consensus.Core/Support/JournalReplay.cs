namespace Akka.Consensus.Core.Support;

/// <summary>
/// Decides, row by row, which rows of its journal a role recovers when it starts. Rows that a later row replaces are deleted in steps
/// (<see cref="JournalSweeper"/>). So a journal may begin with the last of these rows, or lose some while it is read. Rows after a missing
/// one have no meaning until a row comes that replaces all before it. If none comes, the journal is damaged. Not thread-safe. Each replay
/// needs its own instance.
/// </summary>
internal class JournalReplay
{
    private long _last;

    /// <summary>The first missing row that no later row replaces, so far; null if there is none.</summary>
    public long? Missing { get; private set; }

    /// <summary>The row that was found in place of <see cref="Missing"/>; 0 if none is missing.</summary>
    public long FoundInstead { get; private set; }

    /// <summary>Handles the next row.</summary>
    /// <param name="number">Its number. It must be higher than that of the previous row.</param>
    /// <param name="replacesAllBefore">Whether the row replaces all rows before it.</param>
    /// <returns>Whether the role must recover the row.</returns>
    public virtual bool Read(long number, bool replacesAllBefore)
    {
        Invariant.Require(number > _last, "rows are read in their order");
        if (replacesAllBefore)
            (Missing, FoundInstead) = (null, 0);
        else if (number != _last + 1 && Missing is null)
            (Missing, FoundInstead) = (_last + 1, number);
        _last = number;
        return Missing is null;
    }
}
