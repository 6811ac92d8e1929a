using Xunit;

// These tests mostly wait for processes to start or for a time to live to pass, so they run in parallel.
[assembly: CollectionBehavior(MaxParallelThreads = 3)]

namespace Akka.Consensus.MultiNode.Tests;

/// <summary>Tests that use all cores and check measured figures. They run one at a time, with no other test in parallel.</summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class Alone
{
    public const string Name = "alone";
}
