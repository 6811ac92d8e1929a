using Akka.Consensus.Core.Support;
using Akka.Consensus.Feeds;
using CsCheck;
using Xunit;

namespace Akka.Consensus.Tests.Feeds;

/// <summary>Who gets a change, and which names a feed asks for.</summary>
public sealed class SubscribersSpec
{
    private static readonly string[] Letters = ["a", "b", "/", "\U0001F600", "\U0001F601"];

    [Fact]
    public void A_name_should_reach_exactly_its_subscribers_and_be_selected() => Gen.Int.SampleSeeded(seed =>
    {
        var (random, subscribers, model) = (new Random(seed), new Subscribers<int>(), new Dictionary<int, Topic>());
        for (var step = 0; step < 300; step++)
        {
            var number = random.Next(1 + (seed & 31));
            if (model.Remove(number, out var left))
                subscribers.Remove(left, number);
            else
                subscribers.Add(model[number] = new Topic(NewName(), IsPrefix: random.Next(3) == 0), number);
            Assert.Equal(model.Count == 0, subscribers.IsEmpty);
            if (model.Count == 0)
                continue;

            var (name, selection) = (NewName(), subscribers.Select(TimeSpan.FromSeconds(step / 10.0)));
            var expected = model.Where(pair => Contains(pair.Value, name)).Select(pair => pair.Key).Order().ToList();
            Assert.Equal(expected, subscribers.Of(name).Order());
            Assert.True(expected.Count == 0 || Selects(selection, name));
            Assert.True(PlainText.IsValid(selection.Topic.Name, 512));
        }

        string NewName() => string.Concat(random.GetItems(Letters, random.Next(4)));
    }, iter: 100);

    [Theory]
    [InlineData(2, 5)]
    [InlineData(1000, 10)]
    [InlineData(10_000, 100)]
    [InlineData(100_000, 10_000)]
    public void A_selection_should_leave_out_other_names_and_fit_into_a_query(int count, int mostSelected)
    {
        var subscribers = new Subscribers<int>();
        for (var i = 0; i < count; i++)
            subscribers.Add(new Topic($"user/{2 * i}", IsPrefix: false), i);

        var selection = subscribers.Select(TimeSpan.Zero);

        Assert.True(Enumerable.Range(0, count).All(i => Selects(selection, $"user/{2 * i}")));
        Assert.InRange(Enumerable.Range(0, 10_000).Count(i => Selects(selection, $"user/{2 * i + 1}")), 0, mostSelected);
        Assert.False(NameFilter.Passes(selection.Filter!.Bytes.Span, "order/1"));
        Assert.InRange(selection.Filter.Length, 0, 17 * 1024);
    }

    [Fact]
    public void The_bytes_of_a_filter_should_never_change()
    {
        var filter = new NameFilter(2);
        filter.Add("flag", isPrefix: false);
        filter.Add("billing/", isPrefix: true);

        Assert.Equal("0001" + new string('0', 126) + "0040000000000004000004002000000000000000000000000002010000022000",
            Convert.ToHexString(filter.Bytes));
    }

    private static bool Contains(Topic topic, string name) =>
        topic.IsPrefix ? name.StartsWith(topic.Name, StringComparison.Ordinal) : name == topic.Name;

    private static bool Selects(Selection selection, string name) =>
        Contains(selection.Topic, name) && (selection.Filter is null || NameFilter.Passes(selection.Filter.Bytes.Span, name));
}
