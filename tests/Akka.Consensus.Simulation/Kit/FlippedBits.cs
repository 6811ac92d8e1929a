using Akka.Consensus.Core;
using Akka.Consensus.Journal;
using Akka.Consensus.Serialization;

namespace Akka.Consensus.Simulation.Kit;

/// <summary>
/// Tests the effect of a flipped bit on the rows of a journal. The rows are written and read back with the product's checksum chain.
/// </summary>
/// <param name="random">Selects the row and the bit.</param>
internal sealed class FlippedBits(Prng random)
{
    /// <summary>Flips a bit of a row, and reads the journal.</summary>
    /// <param name="owner">The owner of the journal.</param>
    /// <param name="events">The events in the journal; at least one.</param>
    /// <param name="shell">The shell that reads the journal.</param>
    /// <returns>The corrupted row, and whether the journal was refused.</returns>
    public (int Row, bool IsRefused) Flip(string owner, IReadOnlyList<IEvent> events, Shell shell)
    {
        var written = new RowChain("the journal", owner, Shell.Serializer);
        var rows = events.Select(written.Add).ToList();
        var hit = (int)random.Below(rows.Count);
        var bytes = (byte[])rows[hit].Bytes.Clone();
        bytes[random.Below(bytes.Length)] ^= (byte)(1 << (int)random.Below(8));
        rows[hit] = new StoredRow(bytes);
        return (hit + 1, shell.Refuses(owner, rows));
    }
}
