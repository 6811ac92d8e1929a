namespace Akka.Consensus.Transactions;

/// <summary>The application has tried to read the state of an entity that knows it may be wrong.</summary>
internal sealed class DoubtfulStateException(string message) : InvalidOperationException(message);
