using System.Security.Cryptography;
using Akka.Consensus.Maps;
using Google.Protobuf;
using Xunit;
using static Akka.Consensus.Tests.Replication.MapMachine;
using Failure = Akka.Consensus.Maps.MapResult.Types.Failure;
using Kind = Akka.Consensus.Maps.MapWrite.Types.Kind;

namespace Akka.Consensus.Tests.Replication;

/// <summary>The state machine of a Paxos map: its versions, its limit, and its bounds.</summary>
public sealed class MapStateMachineSpec
{
    private readonly MapMachine _map = new();

    [Fact(DisplayName = "At version 1 a map should ignore the new fields, and answer and save as the release does")]
    public void Version_1_should_be_the_release()
    {
        _map.Version = 1;

        MapResult[] results =
        [
            _map.Write(Put("a", "1", Kind.PutEphemeral)), _map.Write(Remove("b"), Increment("c", 5)), _map.Write(Put("d", "4", (Kind)9)),
        ];
        _map.For().SessionEnded(1);

        Assert.Equal(Enumerable.Range(1, 3).Select(version => new MapResult { IsWritten = true, Version = version }), results);
        Assert.Equal(_map.Get("a"), _map.Query(new MapQuery { Key = "a", Kind = MapQuery.Types.Kind.List }));
        Assert.Equal("0803" + "12080a01611201311801" + "12050a01621802" + "12050a01631802" + "12080a01641201341803",
            Convert.ToHexStringLower(_map.For().Save().Span));
    }

    [Fact(DisplayName = "A watch from before version 2 should be told that changes are forgotten")]
    public void The_history_should_begin_with_version_2()
    {
        _map.Version = 1;
        _map.Write(Put("a", "1"));
        _map.Version = 2;

        Assert.Null(_map.ChangesAfter(0).Page);
        _map.Write(Put("a", "2"));

        Assert.Null(_map.ChangesAfter(0).Page);
        Assert.Equal(2, Assert.Single(_map.ChangesAfter(1).Page.Entries).Version);
    }

    [Theory(DisplayName = "A map above its limit should refuse only writes that add bytes, and fail those of a released client")]
    [InlineData(1)]
    [InlineData(2)]
    public void A_full_map_should_refuse_only_growth(int version)
    {
        _map.Version = version;
        _map.Write(Put("a", new string('x', 1000)), Put("b", new string('x', 1000)));

        // Later versions take a byte more.
        for (var i = 0; i < 128; i++)
            _map.Write(Put("c", ""));
        _map.Limit = 500;

        Assert.Equal(Failure.Full, _map.Write(Put("d", "")).Failure);
        Assert.Equal(Failure.Full, _map.Write(Put("a", new string('x', 999)), Put("c", "xx")).Failure);
        Assert.Throws<InvalidOperationException>(() => _map.Apply(new MapCommand { Writes = { Put("d", "") } }));
        Assert.Equal((129, 1000), (_map.Get("a").Position, _map.Get("a").Value.Length));
        Assert.True(_map.Write(Put("a", new string('y', 1000))).IsWritten);
        Assert.True(_map.Write(Put("a", "")).IsWritten);
        Assert.True(_map.Write(Remove("b")).IsWritten);
        Assert.True(_map.Write(Put("d", "")).IsWritten);
    }

    [Fact(DisplayName = "A frozen state should not contain later commands, and its digest should tell it from another")]
    public void A_frozen_state_should_stay()
    {
        _map.Write(Put("a", "12"));
        var (before, frozen) = (_map.For().Save(), _map.For().Freeze());
        var other = new MapMachine();
        other.Write(Put("a", "21"));

        _map.Write(Remove("a"), Put("b", "2"));

        Assert.Equal(before.ToArray(), frozen().Bytes.ToArray());
        Assert.Equal(DigestOf(before), frozen().Digest);
        Assert.NotEqual(DigestOf(before), other.For().Freeze()().Digest);
    }

    [Theory(DisplayName = "The history should be bounded in bytes and in entries, whatever the limit")]
    [InlineData(16_000, 300, History.MaxBytes / 16_021)]
    [InlineData(0, History.MaxCount + 10, History.MaxCount)]
    public void The_history_should_be_bounded(int length, int writes, int kept)
    {
        for (var i = 0; i < writes; i++)
            _map.Write(Put("a", new string('x', length)));

        Assert.Null(_map.ChangesAfter(writes - kept - 1).Page);
        Assert.NotNull(_map.ChangesAfter(writes - kept).Page);
    }

    [Fact(DisplayName = "The largest transaction, and the end of a session with many keys, should reach a watcher in pages")]
    public void Large_changes_should_fit_into_pages()
    {
        for (var i = 0; i < 5000; i++)
            _map.Write(Put($"presence/{i}", "", Kind.PutEphemeral));
        _map.Write([.. Enumerable.Range(1000, 30 * 1024 / 29).Select(i => Put($"{i}", "x"))]);
        _map.For().SessionEnded(1);

        var (page, count) = (new EntryPage { UpTo = 5000 }, 0);
        while (!page.IsLast)
        {
            var before = page.UpTo;
            page = _map.ChangesAfter(before).Page;
            Assert.True(page.UpTo > before);
            count += page.Entries.Count;
        }

        Assert.Equal((30 * 1024 / 29) + 5000, count);
        Assert.False(_map.ChangesAfter(0, "quiet").Page.IsLast); // one query does not scan the whole history
    }

    [Fact(DisplayName = "A command with an unknown or misplaced kind of write should fail, and change nothing")]
    public void A_malformed_command_should_change_nothing()
    {
        Assert.Throws<ArgumentException>(() => _map.Write(Put("a", "1"), Put("b", "", (Kind)9)));
        Assert.Throws<ArgumentException>(() => _map.Write(Put("a", "1"), Increment("b", 1)));
        Assert.Throws<ArgumentException>(() => _map.Write(Put("a", "1"), Put("b", "", Kind.PutEphemeral)));

        Assert.True(_map.For().Save().IsEmpty);
    }

    [Theory(DisplayName = "A saved map should have the bytes and the digest that earlier releases compute")]
    [InlineData(0)]
    [InlineData(1023)]
    [InlineData(1024)]
    [InlineData(16384)]
    public void A_saved_map_should_have_the_bytes_of_Protobuf(int length)
    {
        var value = string.Concat(Enumerable.Range(0, length).Select(i => i % 7));
        _map.Write(Put("a", value));
        _map.Write(Put("ü", value, Kind.PutEphemeral));
        _map.Write(Remove("a"));
        var first = new Entry { Key = "a", Value = ByteString.CopyFromUtf8(value), Version = 1 };
        var second = new Entry(first) { Key = "ü", Version = 2, Session = 1 };
        var removal = new Entry { Key = "a", Version = 3, IsRemoved = true };
        var expected = new SavedMap { Position = 3, Entries = { second }, History = { first, second, removal } }.ToByteArray();

        var saved = _map.For().Freeze()();

        Assert.Equal(expected, saved.Bytes.ToArray());
        Assert.Equal(DigestOf(expected), saved.Digest);
    }

    [Fact(DisplayName = "A saved map should share a large value with its command")]
    public void A_large_value_should_not_be_copied()
    {
        var command = new MapCommand { Writes = { Put("a", new string('x', 2000)) } }.ToByteArray();

        _map.For().Apply(command);

        Assert.Contains(_map.For().Freeze()().Bytes.Pieces, piece => piece.Span.Overlaps(command));
    }

    private static long DigestOf(ReadOnlyMemory<byte> saved) => BitConverter.ToInt64(SHA256.HashData(saved.Span));
}
