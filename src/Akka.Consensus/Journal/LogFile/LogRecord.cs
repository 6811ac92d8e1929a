using System.Text;

namespace Akka.Consensus.Journal.LogFile;

/// <summary>A row of a role, or the deletion of its rows up to a number.</summary>
/// <param name="Role">The role's persistence id.</param>
/// <param name="Number">The row's sequence number; for a deletion, that of the last deleted row.</param>
/// <param name="Row">The row; null for a deletion.</param>
internal readonly record struct LogRecord(string Role, long Number, byte[]? Row)
{
    /// <summary>The bytes before the role's name: the number, the length of the row, and the length of the name.</summary>
    public const int HeadSize = sizeof(long) + sizeof(int) + sizeof(int);

    /// <summary>How many bytes it takes in the file. The row is at their end.</summary>
    public int Size => HeadSize + Encoding.UTF8.GetByteCount(Role) + (Row?.Length ?? 0);
}
