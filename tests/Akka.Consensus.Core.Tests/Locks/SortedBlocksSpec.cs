using System.Globalization;
using Akka.Consensus.Core.Locks;
using CsCheck;
using Xunit;

namespace Akka.Consensus.Core.Tests.Locks;

public sealed class SortedBlocksSpec
{
    [Fact]
    public void Any_additions_and_removals_should_give_what_a_sorted_dictionary_gives() =>
        Gen.Select(Gen.Int[2, 9], Gen.Select(Gen.Bool, Gen.Int[0, 60]).List[0, 300]).SampleSeeded((blockSize, changes) =>
        {
            var blocks = new SortedBlocks<int, string>((item, key) => int.Parse(item, CultureInfo.InvariantCulture) - key, blockSize);
            var expected = new SortedDictionary<int, string>();
            foreach (var (adds, key) in changes)
            {
                var item = key.ToString(CultureInfo.InvariantCulture);
                Assert.Equal(expected.GetValueOrDefault(key), blocks.TryFind(key, out var found) ? found : null);
                Assert.Equal(expected.Where(e => e.Key > key).Select(e => e.Value), blocks.After(key));
                Assert.Equal(adds ? expected.TryAdd(key, item) : expected.Remove(key), adds ? blocks.Add(key, item) : blocks.Remove(key));
                Assert.Equal(expected.Count, blocks.Count);
            }

            Assert.Equal(expected.Values, blocks.All);
        });
}
