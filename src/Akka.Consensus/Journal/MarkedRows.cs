namespace Akka.Consensus.Journal;

/// <summary>Compares a journal with its high-water mark before the node votes.</summary>
internal static class MarkedRows
{
    /// <summary>Refuses a journal that lacks rows known to have been on disk.</summary>
    /// <param name="journal">The journal's file or database.</param>
    /// <param name="mark">The high-water mark.</param>
    /// <param name="last">The last row number of each role in the journal.</param>
    /// <exception cref="JournalCorruptException">The end of the journal is missing.</exception>
    public static void Require(string journal, HighWaterMark mark, IEnumerable<(string PersistenceId, long Number)> last)
    {
        var roles = last.ToDictionary(r => MarkLayout.KeyOf(r.PersistenceId));
        foreach (var (key, _, _, marked) in mark.Found)
        {
            if (!roles.TryGetValue(key, out var role))
            {
                throw JournalFailures.Damaged(journal,
                    $"all rows of one role are missing, but '{mark.Path}' records that row {marked.Number} was on disk");
            }

            if (role.Number < marked.Number)
                throw JournalFailures.Truncated(journal, mark.Path, role.PersistenceId, role.Number, marked.Number);
        }
    }
}
