namespace Akka.Consensus.Transactions;

/// <summary>A participant's code cannot produce the right state. Unlike an outage, this recurs at each start.</summary>
internal sealed class EntityStateException(string message, Exception? cause = null) : InvalidOperationException(message, cause);
