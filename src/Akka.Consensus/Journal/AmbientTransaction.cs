using System.Transactions;

namespace Akka.Consensus.Journal;

/// <summary>A driver enlists a connection in its caller's <see cref="TransactionScope"/>, whose rollback would undo votes.</summary>
internal static class AmbientTransaction
{
    /// <summary>Connections that this thread opens before it disposes of the result are not enlisted.</summary>
    public static IDisposable Suppress() => new TransactionScope(TransactionScopeOption.Suppress);
}
