using Xunit;
using Xunit.Abstractions;

namespace Akka.Consensus.Tests;

/// <summary>Starts the collections with the most tests first, so that no long chain of tests is left to run alone at the end.</summary>
internal sealed class LargestFirst(IEnumerable<ITestCase> tests) : ITestCollectionOrderer
{
    public IEnumerable<ITestCollection> OrderTestCollections(IEnumerable<ITestCollection> testCollections)
    {
        var sizes = tests.CountBy(test => test.TestMethod.TestClass.TestCollection.UniqueID).ToDictionary();
        return testCollections.OrderByDescending(c => sizes[c.UniqueID]).ThenBy(c => c.DisplayName, StringComparer.Ordinal);
    }
}
