using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Replica;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;
using Xunit;

namespace Akka.Consensus.Core.Tests.Replica;

/// <summary>The cost of queries for the learner, which also has to apply the log.</summary>
public sealed class QueryCostSpec
{
    private static readonly NodeId Self = new("a");
    private static readonly ClientId Client = new("c");

    private readonly GroupSettings _settings = new() { MaxScanned = 100, MaxAnswersInTurn = 10 };
    private readonly SessionTable _table = new(new LockTable(TableLimits.Standard));
    private readonly Effects _effects = new();
    private long _index;

    [Fact(DisplayName = "An event query should scan a limited number of events and return a position for the next page")]
    public void An_answer_should_look_at_so_many_events()
    {
        var history = new History(1000);
        for (var i = 1; i <= 1000; i++)
            history.Add(new LockEvent(new LogIndex(i), LockEventKind.Released, i % 400 == 0
                ? "rare" : "often", new RequestId(new SessionId(1), i), default, null)
            { Part = 1 });
        var answers = new QueryAnswers(_table.Locks, history, _settings);
        var (found, pages, page) = (new List<long>(), 0, default(EventQueryAnswer));
        do
        {
            var from = page?.UpTo;
            page = (EventQueryAnswer)answers.Answer(TimeSpan.Zero, new LogIndex(1000),
                new EventQuery(Client, 1, from, "rare", IsLinearizable: false));
            found.AddRange(page.Events.Select(e => e.Index.Value));
            Assert.InRange(page.UpTo.Index.Value, (from?.Index.Value ?? 0) + 1, (from?.Index.Value ?? 0) + 100);
            pages++;
        }
        while (!page.IsComplete);

        Assert.Equal([400L, 800L], found);
        Assert.Equal(10, pages);
    }

    [Fact(DisplayName = "A lock query should scan a limited number of locks, including unheld ones, and continue on the next page")]
    public void An_answer_should_look_at_so_many_locks()
    {
        Apply(new OpenSession(Client, 1, TimeSpan.FromSeconds(10)));
        for (var i = 1; i <= 1000; i++)
            Ask(1, i, new Acquire($"lost {i:0000}", Waits: true) { Delay = TimeSpan.FromDays(1) });
        Apply(new ExpireSession(new SessionId(1)));
        Apply(new OpenSession(Client, 2, TimeSpan.FromSeconds(10)));
        var holder = _index;
        Ask(holder, 1, new Acquire("lost 0500 and more", Waits: true));
        Ask(holder, 2, new Acquire("z", Waits: true));
        var answers = new QueryAnswers(_table.Locks, new History(1), _settings);

        var (found, pages, page) = (new List<string>(), 0, default(LockQueryAnswer));
        do
        {
            var query = new LockQuery(Client, 1, null, page?.UpTo ?? "", IsLinearizable: true);
            page = (LockQueryAnswer)answers.Answer(TimeSpan.Zero, new LogIndex(_index), query);
            Assert.Equal(page.IsComplete
                ? 2 : 100, _table.Locks.Names.Count(n => string.CompareOrdinal(n, query.After) > 0
                    && string.CompareOrdinal(n, page.UpTo) <= 0));
            found.AddRange(page.Locks.Select(l => l.Name));
            pages++;
        }
        while (!page.IsComplete);

        Assert.Equal(["lost 0500 and more", "z"], found);
        Assert.Equal(11, pages);
    }

    [Fact(DisplayName = "Listing sessions after an id should work with ended sessions and in a restored table")]
    public void The_sessions_after_one_should_be_found()
    {
        for (var i = 1; i <= 50; i++)
            Apply(new OpenSession(new ClientId($"c{i}"), i, TimeSpan.FromSeconds(10)));
        for (var i = 1; i <= 50; i += 3)
            Apply(new ExpireSession(new SessionId(i)));
        var writer = new StateWriter();
        _table.Write(writer);
        var restored = new SessionTable(new LockTable(TableLimits.Standard));
        restored.Read(new StateReader(writer.ToArray()));

        for (var after = 0; after <= 51; after++)
        {
            var expected = _table.Sessions.Where(s => s.Session.Value > after).ToList();
            Assert.Equal(expected, _table.SessionsAfter(new SessionId(after)));
            Assert.Equal(expected, restored.SessionsAfter(new SessionId(after)));
        }
    }

    [Fact(DisplayName = "A request's outcome should be known for as long as its event is in the history")]
    public void How_a_request_was_decided_should_be_remembered()
    {
        var history = new History(3);
        var owner = new RequestId(new SessionId(1), 1);
        LockEvent At(int index, LockEventKind kind, long token) =>
            new(new LogIndex(index), kind, "x", owner, new FencingToken(token), null) { Part = 1 };

        Assert.Null(history.DecisionOn(owner));
        history.Add(At(1, LockEventKind.Queued, 0));
        history.Add(At(2, LockEventKind.Granted, 2));
        history.Add(At(3, LockEventKind.Released, 2));
        Assert.Equal(new FencingToken(2), history.DecisionOn(owner)?.Token);
        history.Add(At(4, LockEventKind.Opened, 0));
        Assert.Equal(new FencingToken(2), history.DecisionOn(owner)?.Token);
        history.Add(At(5, LockEventKind.Opened, 0));
        Assert.Null(history.DecisionOn(owner));
    }

    [Fact(DisplayName = "A learner should answer many queries in small batches, apply chosen entries first, and answer them all")]
    public void A_learner_should_apply_what_is_chosen_before_it_answers_all()
    {
        const int asked = 95;
        var members = Quorum.Majority([Self, new NodeId("b"), new NodeId("c")]);
        var learner = new ReplicaRole(Self, _settings, new Learner(Self, members, _settings, _table, new SnapshotTransfer()), _table);
        List<IMessage> Receive(RoleAddress from, IMessage message)
        {
            _effects.Clear();
            learner.Receive(TimeSpan.Zero, from, message, _effects);
            return [.. _effects.Items.Where(e => e.Message is not null).Select(e => e.Message!)];
        }

        var first = new List<IMessage>();
        for (var i = 1; i <= asked; i++)
        {
            IMessage question = i % 2 == 0
                ? new AnswerClient(LogIndex.Zero, new KeepAlive(Client, new SessionId(1), 1, []), i)
                : new AnswerClient(LogIndex.Zero, new SessionQuery(Client, i, default, IsLinearizable: false), i);
            first.AddRange(Receive(RoleAddress.Proposer(Self), question));
        }

        Assert.Equal(10, first.OfType<LearnerDone>().Count());
        Assert.Single(first.OfType<AnswerMore>());
        var applied = Receive(RoleAddress.Acceptor(Self),
            new Chosen(LogIndex.Zero, Fingerprint.Empty, [new OpenSession(Client, 1, TimeSpan.FromSeconds(10))]));
        Assert.Single(applied.OfType<Applied>());
        Assert.Equal(10, applied.OfType<LearnerDone>().Count());

        var (done, turns) = (20, 0);
        for (var more = true; more; turns++)
        {
            var answered = Receive(RoleAddress.Learner(Self), new AnswerMore());
            Assert.InRange(answered.OfType<LearnerDone>().Count(), 1, 10);
            done += answered.OfType<LearnerDone>().Count();
            more = answered.OfType<AnswerMore>().Any();
        }

        Assert.Equal((asked, 8, 0), (done, turns, learner.WaitingQueries));
    }

    private void Ask(long session, long sequence, Request body) =>
        Apply(new SessionRequest(new SessionId(session), sequence, sequence - 1, body));

    private void Apply(Command command)
    {
        _table.Apply(new LogIndex(++_index), command, _effects);
        _table.Answer(_effects);
        _effects.Clear();
    }
}
