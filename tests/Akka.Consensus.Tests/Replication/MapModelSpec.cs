using System.Globalization;
using Akka.Consensus.Maps;
using CsCheck;
using Xunit;
using Failure = Akka.Consensus.Maps.MapResult.Types.Failure;
using Kind = Akka.Consensus.Maps.MapWrite.Types.Kind;

namespace Akka.Consensus.Tests.Replication;

/// <summary>Random calls of a Paxos map's state machine, compared with a dictionary and a list of all changes.</summary>
public sealed class MapModelSpec
{
    private static readonly string[] Keys = ["a", "a/", "a/1", "a/2", "a/\u00e4", "a0", "b/1", "b/2", "\U0001F600", "\uff5e"];
    private static readonly string[] Prefixes = ["", "a", "a/", "a/1", "b", "c"];

    [Fact(DisplayName = "A map should answer like its model, stay within its limit, and not be changed by a restart")]
    public void A_map_should_answer_like_its_model()
    {
        var seen = new HashSet<string>();

        Gen.Int.SampleSeeded(seed => new Run(new Random(seed), seen).Play(), iter: 20);

        Assert.Equal(["Full", "None", "NotANumber", "Overflow", "conflict", "ended", "forgotten", "pages of a list", "pages of changes"],
            seen.Order(StringComparer.Ordinal));
    }

    private sealed record Item(string Key, string? Value, long Version, long? Session = null)
    {
        public static Item Of(Entry entry) =>
            new(entry.Key, entry.IsRemoved ? null : entry.Value.ToStringUtf8(), entry.Version, entry.HasSession ? entry.Session : null);
    }

    private sealed class Run(Random random, HashSet<string> seen)
    {
        private readonly MapMachine _restarted = new();
        private readonly MapMachine _steady = new();
        private readonly SortedDictionary<string, Item> _items = new(StringComparer.Ordinal);
        private readonly List<Item> _changes = [];
        private long _position;

        public void Play()
        {
            _restarted.Limit = _steady.Limit = Pick([20_000, 600_000, long.MaxValue]);
            for (var step = 0; step < 200; step++)
            {
                Pick<Action>([Write, Write, Write, Write, EndSession, List, Watch, Restart])();
                var key = Pick(Keys);
                var (expected, found) = (_items.GetValueOrDefault(key), _restarted.Get(key));
                Assert.Equal((expected?.Value ?? "", expected?.Version ?? 0), (found.Value.ToStringUtf8(), found.Version));
            }
        }

        private static int SizeOf(Item? item) => item?.Value is null ? 0
            : 20 + System.Text.Encoding.UTF8.GetByteCount(item.Key) + item.Value.Length + (item.Session is null ? 0 : 10);

        private T Pick<T>(T[] choices) => choices[random.Next(choices.Length)];

        private string AnyValue() => Pick(["", "7", $"{long.MaxValue}", "x", new string('x', random.Next(9000)), new string('y', 9000)]);

        private void Write()
        {
            var (command, session) = (new MapCommand { KnowsFailures = true }, random.Next(3));
            command.Writes.AddRange(random.Next(4) switch
            {
                0 => [MapMachine.Put(Pick(Keys), AnyValue(), Kind.PutEphemeral)],
                1 => [MapMachine.Increment(Pick(Keys), random.Next(-20, 20))],
                _ => random.GetItems(Keys, random.Next(4)).Distinct()
                    .Select(key => random.Next(4) == 0 ? MapMachine.Remove(key) : MapMachine.Put(key, AnyValue())),
            });
            if (random.Next(3) == 0 && Pick(Keys) is var read)
                command.Reads.Add(new MapRead { Key = read, Version = random.Next(2) * (_items.GetValueOrDefault(read)?.Version ?? 0) });

            var expected = Expect(command, session);

            Assert.Equal(expected, _restarted.Apply(command, session));
            Assert.Equal(expected, _steady.Apply(command, session));
            seen.Add(expected.HasConflict ? "conflict" : $"{expected.Failure}");
        }

        private MapResult Expect(MapCommand command, long session)
        {
            if (command.Reads is [var read] && (_items.GetValueOrDefault(read.Key)?.Version ?? 0) is var present && present != read.Version)
                return new MapResult { Conflict = read.Key, Version = present };
            var result = new MapResult { IsWritten = true };
            List<Item> changes = [.. command.Writes.Where(w => !w.IsRemoval || _items.ContainsKey(w.Key)).Select(w =>
                new Item(w.Key, w.IsRemoval ? null : w.Value.ToStringUtf8(), _position + 1, w.Kind == Kind.PutEphemeral ? session : null))];
            if (command.Writes is [{ Kind: Kind.Increment } increment])
            {
                var before = _items.GetValueOrDefault(increment.Key);
                if (!decimal.TryParse(before?.Value ?? "0", CultureInfo.InvariantCulture, out var number))
                    return new MapResult { Failure = Failure.NotANumber };
                if (number + increment.Amount > long.MaxValue)
                    return new MapResult { Failure = Failure.Overflow };
                result.Number = (long)(number + increment.Amount);
                changes = [changes[0] with { Value = result.Number.ToString(CultureInfo.InvariantCulture), Session = before?.Session }];
            }

            var growth = changes.Sum(c => SizeOf(c) - SizeOf(_items.GetValueOrDefault(c.Key)));
            if (growth > 0 && 10 + _items.Values.Sum(SizeOf) + growth > _steady.Limit - (_steady.Limit / 16))
                return new MapResult { Failure = Failure.Full };
            Commit(changes);
            (result.Version, result.Removed) = (_position, changes.Count(c => c.Value is null));
            return result;
        }

        private void Commit(List<Item> changes)
        {
            _position += changes.Count > 0 ? 1 : 0;
            _changes.AddRange(changes);
            foreach (var change in changes)
            {
                _items.Remove(change.Key);
                if (change.Value is not null)
                    _items[change.Key] = change;
            }
        }

        private void EndSession()
        {
            var session = random.Next(3);
            _restarted.For().SessionEnded(session);
            _steady.For().SessionEnded(session);
            foreach (var item in _items.Values.Where(i => i.Session == session).ToList())
            {
                Commit([new Item(item.Key, null, _position + 1)]);
                seen.Add("ended");
            }
        }

        private void List()
        {
            var query = new MapQuery { Kind = MapQuery.Types.Kind.List, Key = Pick(Prefixes), Count = Pick([1, 3, int.MaxValue]) };
            var listed = new List<Item>();
            while (true)
            {
                var page = _restarted.Query(query).Page;
                Assert.InRange(page.Entries.Count, page.IsLast ? 0 : 1, query.Count);
                listed.AddRange(page.Entries.Select(Item.Of));
                if (page.IsLast)
                    break;
                query.AfterKey = listed[^1].Key;
                seen.Add("pages of a list");
            }

            Assert.Equal(_items.Values.Where(i => i.Key.StartsWith(query.Key, StringComparison.Ordinal)), listed);
        }

        private void Watch()
        {
            var (isPrefix, after) = (random.Next(2) == 0, Math.Max(0, _position - random.Next(20)));
            var query = isPrefix
                ? new MapQuery { Kind = MapQuery.Types.Kind.ChangesOfPrefix, Key = Pick(Prefixes), AfterVersion = after }
                : new MapQuery { Kind = MapQuery.Types.Kind.ChangesOfKey, Key = Pick(Keys), AfterVersion = after };
            var later = _changes.Where(c => c.Version > after).ToList();
            if (_restarted.Query(query).Page is not { } page)
            {
                // A removal takes at most 30 bytes.
                Assert.True(later.Sum(c => SizeOf(c) + 30) > _steady.Limit / 16, "changes were forgotten although they fit");
                seen.Add("forgotten");
                return;
            }

            var reported = page.Entries.Select(Item.Of).ToList();
            while (!page.IsLast)
            {
                Assert.True(page.UpTo > query.AfterVersion);
                query.AfterVersion = page.UpTo;
                page = _restarted.Query(query).Page;
                reported.AddRange(page.Entries.Select(Item.Of));
                seen.Add("pages of changes");
            }

            Assert.Equal(_position, page.UpTo);
            Assert.Equal(later.Where(c => isPrefix ? c.Key.StartsWith(query.Key, StringComparison.Ordinal) : c.Key == query.Key), reported);
        }

        private void Restart()
        {
            _restarted.Restart();
            var saved = _steady.For().Save();
            Assert.True(saved.Span.SequenceEqual(_restarted.For().Save().Span));
            Assert.InRange(saved.Length, 0, _steady.Limit);
        }
    }
}
