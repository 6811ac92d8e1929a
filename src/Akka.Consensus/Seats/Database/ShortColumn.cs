namespace Akka.Consensus.Seats.Database;

/// <summary>A payload column that holds less than a whole piece. Unless it is strict, MySQL cuts a longer value off silently.</summary>
/// <param name="Name">The column and its table, for messages.</param>
/// <param name="Capacity">How many bytes it holds.</param>
/// <param name="Widening">The statement that removes the limit.</param>
internal sealed record ShortColumn(string Name, int Capacity, string Widening)
{
    public string Warning => $"The column {Name} holds only {Capacity} bytes. This node splits larger values, which is slower. "
        + $"Widen the column: {Widening}";

    /// <exception cref="IOException">The value does not fit.</exception>
    public void RequireRoomFor(byte[] value)
    {
        if (value.Length > Capacity)
        {
            throw new IOException($"A value of {value.Length} bytes was not written, because the column {Name} holds only {Capacity} "
                + $"bytes. Run this statement, and restart the node: {Widening}");
        }
    }
}
