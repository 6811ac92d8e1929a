using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Replica;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Serialization;
using Xunit;
using RoleAddress = Akka.Consensus.Core.RoleAddress;

namespace Akka.Consensus.Tests.Serialization;

/// <summary>Query responses with maximum-length content must fit into an Akka.Remote frame, and their pages must be complete.</summary>
public sealed class AnswerSizeSpec : IDisposable
{
    private const int Frame = 128_000;
    private const int Count = 200;

    // Each of these characters takes three bytes in UTF-8, the maximum for one char.
    private static readonly string LongValue = new('語', LockRequest.MaxTextLength);
    private static readonly string LongClient = new('語', ClientId.MaxLength - 3);
    private static readonly NodeId Self = new("a");
    private static readonly ClientId Asker = new("asker");

    private readonly ActorSystem _system = ActorSystem.Create("sizes", Consensus.DefaultConfig());
    private readonly ReplicaRole _learner;
    private readonly Effects _effects = new();

    public AnswerSizeSpec()
    {
        var settings = new GroupSettings();
        var table = new SessionTable(new LockTable(TableLimits.Standard));
        _learner = new ReplicaRole(Self, settings, new Learner(Self, Quorum.Majority([Self]), settings, table, new SnapshotTransfer()),
            table);
    }

    [Fact(DisplayName = "All locks with long names and values should be listed in pages that fit into a frame")]
    public void Locks_should_be_listed_in_pages_that_fit()
    {
        Choose([Open(0), .. Enumerable.Range(1, Count).Select(i => Ask(i, new Acquire(NameOf(i), Waits: true) { Value = LongValue }))]);

        var pages = Pages<LockQueryAnswer>(last => new LockQuery(Asker, 1, null, last?.Locks[^1].Name ?? "", IsLinearizable: false),
            a => a.IsComplete);

        Assert.Equal(Enumerable.Range(1, Count).Select(NameOf), pages.SelectMany(p => p.Locks).Select(l => l.Name));
    }

    [Fact(DisplayName = "All sessions of clients with long names should be listed in pages that fit into a frame")]
    public void Sessions_should_be_listed_in_pages_that_fit()
    {
        Choose([.. Enumerable.Range(0, Count).Select(Open)]);

        var pages = Pages<SessionQueryAnswer>(
            last => new SessionQuery(Asker, 1, last?.Sessions[^1].View.Session ?? default, IsLinearizable: false), a => a.IsComplete);

        Assert.Equal(Count, pages.SelectMany(p => p.Sessions).Select(s => s.View.Session).Distinct().Count());
    }

    [Fact(DisplayName = "All events with long texts should be returned in pages that fit into a frame")]
    public void Events_should_be_told_in_pages_that_fit()
    {
        Choose([Open(0), .. Enumerable.Range(1, Count).Select(i => Ask(i, new Acquire(NameOf(i), Waits: true) { Value = LongValue }))]);

        var pages = Pages<EventQueryAnswer>(last => new EventQuery(Asker, 1, last?.UpTo, null, IsLinearizable: false), a => a.IsComplete);

        Assert.Equal(Count + 1, pages.SelectMany(p => p.Events).Select(e => e.Position).Distinct().Count());
    }

    [Fact(DisplayName = "A lock with many holders and waiters with long values should be described in one frame, in queue order")]
    public void One_lock_should_be_described_within_a_frame()
    {
        Choose(
        [
            Open(0),
            .. Enumerable.Range(1, Count)
            .Select(i => Ask(i, new Acquire("shared", Waits: true) { Mode = LockMode.Shared, Value = LongValue })),
            .. Enumerable.Range(Count + 1, Count).Select(i => Ask(i, new Acquire("shared", Waits: true) { Value = LongValue })),
        ]);

        var line = Assert.Single(Pages<QueueQueryAnswer>(_ => new QueueQuery(Asker, 1, "shared", IsLinearizable: false), _ => true));

        Assert.Equal((Count, Count), (line.Holding, line.Waiting));
        Assert.Equal(Enumerable.Range(1, line.Holders.Count).Select(i => (long)i), line.Holders.Select(c => c.Claim.Owner.Sequence));
        Assert.Equal(Enumerable.Range(Count + 1, line.Waiters.Count).Select(i => (long)i),
            line.Waiters.Select(c => c.Claim.Owner.Sequence));
        Assert.NotEmpty(line.Holders);
        Assert.NotEmpty(line.Waiters);
    }

    [Fact(DisplayName = "Short entries should fill a page up to the maximum count")]
    public void What_is_short_should_come_in_one_page()
    {
        var client = new OpenSession(new ClientId("host/1/ab"), 1, TimeSpan.FromSeconds(10));
        Choose([client, .. Enumerable.Range(1, Count).Select(i => Ask(i, new Acquire($"{i:000}", Waits: true)))]);

        var pages = Pages<LockQueryAnswer>(last => new LockQuery(Asker, 1, null, last?.Locks[^1].Name ?? "", IsLinearizable: false),
            a => a.IsComplete);

        Assert.Equal([128, Count - 128], pages.Select(p => p.Locks.Count));
    }

    [Theory]
    [InlineData(3000, 0)]
    [InlineData(300, ResourceName.MaxBytes)]
    public void Compact_pages_should_fit_and_arrive_with_the_same_locks(int count, int nameLength)
    {
        var acquires = Enumerable.Range(1, count).Select(i => new SessionRequest(new SessionId(1 + i % 3), 1 + (i - 1) / 3, (i - 1) / 3,
            new Acquire($"{i}".PadRight(nameLength, 'x'), Waits: true)
            {
                Mode = i % 5 == 0 ? LockMode.Shared : LockMode.Exclusive,
                Value = i % 7 == 0 ? $"value {i % 4}" : null,
                Caller = Caller.Of(i % 11 == 0 ? "label" : null, trace: null, $"node {i % 3}"),
            }));
        Choose([Open(0), Open(1), Open(2), .. acquires]);

        var (plain, compact) = (List(isCompact: false), List(isCompact: true));

        Assert.Equal(count, plain.Sum(page => page.Locks.Count));
        Assert.Equal(plain.SelectMany(page => page.Locks), compact.SelectMany(page => page.Locks).Select(held => held with { Like = 0 }));
        Assert.InRange(compact.Count, 1, 5);

        List<LockQueryAnswer> List(bool isCompact) => Pages<LockQueryAnswer>(
            last => new LockQuery(Asker, 1, null, last?.UpTo ?? "", IsLinearizable: false) { IsCompact = isCompact }, a => a.IsComplete)
            .ConvertAll(Transmit);
    }

    [Fact]
    public void A_lock_that_is_like_no_earlier_one_should_be_refused()
    {
        var first = new HeldLock("a", new FencingToken(1), new SessionId(1), "host", 0);

        Assert.Throws<System.Runtime.Serialization.SerializationException>(() =>
            Transmit(new LockQueryAnswer(1, [first, first with { Like = 2 }], IsComplete: true)));
    }

    public void Dispose() => _system.Dispose();

    private static LockQueryAnswer Transmit(LockQueryAnswer page) =>
        (LockQueryAnswer)MessageCodec.ReadPacket(MessageCodec.Write(new Packet(RoleAddress.Learner(Self), page))).Message;

    private static string NameOf(int i) => $"{i:000}" + new string('x', ResourceName.MaxBytes - 3);

    private static OpenSession Open(int i) => new(new ClientId($"{i:000}{LongClient}"), 1, TimeSpan.FromSeconds(10));

    private static SessionRequest Ask(int sequence, Acquire request) => new(new SessionId(1), sequence, 0, request);

    private void Choose(IReadOnlyList<Command> entries)
    {
        _learner.Receive(TimeSpan.Zero, RoleAddress.Acceptor(Self), new Chosen(_learner.Applied, _learner.Log, entries), _effects);
        Assert.Equal(entries.Count, _learner.Applied.Value);
    }

    private List<TAnswer> Pages<TAnswer>(Func<TAnswer?, Query> next, Func<TAnswer, bool> isLast)
        where TAnswer : class, IQueryAnswer
    {
        var serializer = (ConsensusSerializer)_system.Serialization.FindSerializerForType(typeof(Packet));
        var pages = new List<TAnswer>();
        do
        {
            _effects.Clear();
            _learner.Receive(TimeSpan.Zero, RoleAddress.Proposer(Self), new AnswerClient(LogIndex.Zero, next(pages.LastOrDefault()), 1),
                _effects);
            var page = Assert.IsType<TAnswer>(Assert.Single(_effects.Items, e => e.To.Role == Role.Client).Message);
            Assert.InRange(serializer.ToBinary(new Packet(RoleAddress.Learner(Self), page)).Length, 1, Frame / 2);
            pages.Add(page);
        }
        while (!isLast(pages[^1]));

        return pages;
    }
}
