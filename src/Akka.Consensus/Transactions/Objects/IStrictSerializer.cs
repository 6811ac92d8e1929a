namespace Akka.Consensus.Transactions;

/// <summary>
/// A serializer of this library, whose ToBinary throws for a value that would lose data. Transactions need the two steps apart: they
/// report a loss in their own ways, and the application may have its own comparison for a state.
/// </summary>
internal interface IStrictSerializer
{
    byte[] WriteUnchecked(object value);

    /// <summary>What would be lost, with the remedy; null for nothing.</summary>
    string? FindLoss(object value);
}
