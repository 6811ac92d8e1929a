namespace Akka.Consensus.Tests;

/// <summary>Marks a class that waits for long in few tests. Its collection starts first, and waits while others compute.</summary>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class StartsEarlyAttribute : Attribute;
