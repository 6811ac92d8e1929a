using Xunit;
using Xunit.Abstractions;

namespace Akka.Consensus.Tests;

/// <summary>Starts the collections with the most tests first, so that no long chain of tests is left to run alone at the end.</summary>
/// <remarks>Those with a <see cref="StartsEarlyAttribute"/> count as the largest.</remarks>
internal sealed class LargestFirst(IEnumerable<ITestCase> tests) : ITestCollectionOrderer
{
    public IEnumerable<ITestCollection> OrderTestCollections(IEnumerable<ITestCollection> testCollections)
    {
        var sizes = tests.CountBy(test => test.TestMethod.TestClass.TestCollection.UniqueID).ToDictionary();
        var early = tests.Select(test => test.TestMethod.TestClass)
            .Where(spec => spec.Class.ToRuntimeType().IsDefined(typeof(StartsEarlyAttribute), inherit: false))
            .Select(spec => spec.TestCollection.UniqueID).ToHashSet();
        return testCollections.OrderByDescending(c => (early.Contains(c.UniqueID), sizes[c.UniqueID]))
            .ThenBy(c => c.DisplayName, StringComparer.Ordinal);
    }
}
