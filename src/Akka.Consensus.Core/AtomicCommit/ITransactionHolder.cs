namespace Akka.Consensus.Core.AtomicCommit;

/// <summary>A role whose journal unfinished transactions may need.</summary>
internal interface ITransactionHolder : IRole
{
    /// <summary>This node is stopping, or was removed. Hands over its transactions. Call it again until it returns true.</summary>
    bool TryLeave(TimeSpan now);
}
