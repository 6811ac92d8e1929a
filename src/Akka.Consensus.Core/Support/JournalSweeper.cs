namespace Akka.Consensus.Core.Support;

/// <summary>
/// Deletes the rows of a role's journal that a later row replaces. It does so in steps, because the journal has one writer, and votes wait
/// behind it. After a crash between two steps, the journal begins in the middle of the rows to delete: see <see cref="JournalReplay"/>. Not
/// thread-safe. Each start of a role needs its own instance.
/// </summary>
/// <param name="deleteUpTo">Asks the journal to delete all rows up to a number. Report the result with <see cref="Swept"/> or
/// <see cref="Failed"/>.</param>
/// <param name="step">How many rows to delete in one step.</param>
internal class JournalSweeper(Action<long> deleteUpTo, long step = JournalSweeper.DefaultStep)
{
    /// <summary>The default number of rows in one step.</summary>
    public const long DefaultStep = 256;

    private long _swept = -1;
    private long _asked = -1;
    private long _goal;

    /// <summary>A row was recovered. Rows before the first one are already deleted.</summary>
    /// <param name="number">Its number.</param>
    /// <param name="replacesAllBefore">Whether the row replaces all rows before it.</param>
    public void Recovered(long number, bool replacesAllBefore)
    {
        if (_swept < 0)
            _swept = _asked = number - 1;
        if (replacesAllBefore)
            _goal = number - 1;
    }

    /// <summary>All rows have been recovered. Continues a deletion that a restart has interrupted.</summary>
    public void Start()
    {
        _swept = _asked = Math.Max(_swept, 0);
        Continue();
    }

    /// <summary>Requests the deletion of all rows up to a number.</summary>
    public virtual void SweepUpTo(long number)
    {
        _goal = Math.Max(_goal, number);
        Continue();
    }

    /// <summary>The journal has deleted the rows of the last step.</summary>
    public void Swept()
    {
        _swept = _asked;
        Continue();
    }

    /// <summary>The journal could not delete the rows. The next <see cref="SweepUpTo"/> tries again.</summary>
    public void Failed() => _asked = _swept;

    private void Continue()
    {
        if (_asked > _swept || _swept >= _goal)
            return;
        _asked = Math.Min(_goal, _swept + step);
        deleteUpTo(_asked);
    }
}
