using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Requests;
using Xunit;

namespace Akka.Consensus.Core.Tests.AtomicCommit;

/// <summary>What an entity drops with time, and how it responds to a transaction that it may have dropped.</summary>
public sealed class ExpirySpec
{
    private static readonly CommitSettings Settings = new() { MinOutcomes = 2 };
    private static readonly RoleAddress Voter = new(Role.Coordinator, "n1");
    private static readonly TimeSpan Begin = TimeSpan.FromDays(1);
    private static readonly TimeSpan Later = Begin + Settings.OutcomeRetention + TimeSpan.FromSeconds(1);

    private readonly Effects _effects = new();
    private readonly List<IEvent> _journal = [];

    [Fact]
    public void A_busy_entity_should_prepare_a_delayed_transaction_also_after_a_move()
    {
        var entity = Commit(NewEntity(), first: 2, count: 1000);
        var now = Begin + Settings.OutcomeRetention;

        foreach (var each in new[] { entity, Start(now, _journal), Start(now, [entity.CreateCheckpoint()]) })
        {
            Receive(each, now, new Forget(new("any")));
            Assert.Contains(Receive(each, now, new Prepare(New(1), Operation.None)), effect => effect.Outcome is PrepareBranch);
        }
    }

    [Fact]
    public void An_idle_entity_should_keep_only_its_latest_outcomes_and_ids()
    {
        var entity = Commit(NewEntity(), first: 1, count: 5000);
        var reminder = Assert.Single(_effects.Items.Select(e => e.Message).OfType<Reminder>(), r => r.Message is not ForgettingDue);

        Receive(entity, Later, reminder.Message);
        reminder = Assert.IsType<Reminder>(Assert.Single(_effects.Items).Message);
        Receive(entity, Later + Settings.OldIdRetention, reminder.Message);

        Assert.Empty(entity.CreateCheckpoint().OldIds);
        Assert.Equal(Settings.MinOutcomes, entity.OutcomeCount);
        Assert.InRange(entity.Receipts.Items.Sum(receipt => receipt.Size), Settings.MinReceiptBytes - 48, Settings.MinReceiptBytes);
        Assert.Empty(_effects.Items);
    }

    [Theory]
    [InlineData(false, 1000)]
    [InlineData(true, 2)]
    public void Outcomes_without_a_time_should_expire_with_the_latest_receipt(bool isLater, int expected)
    {
        var kept = Commit(NewEntity(), first: 1, count: 1000).CreateCheckpoint();
        kept = kept with { Ended = [.. kept.Ended.Select(outcome => outcome with { At = default })] };

        Assert.Equal(expected, Start(isLater ? Later : Begin, [kept]).OutcomeCount);
    }

    [Fact]
    public void A_participant_with_an_external_resource_should_keep_its_outcomes()
    {
        var kept = Commit(NewEntity(), first: 1, count: 10).CreateCheckpoint();
        var participant = new ParticipantRole("a", Settings, isOneJournal: false);
        participant.Recover(kept);

        participant.Start(Later, _effects);

        Assert.Equal(10, participant.OutcomeCount);
    }

    [Fact]
    public void An_instance_without_expiry_should_refuse_what_another_has_called_unknown()
    {
        Commit(NewEntity(), first: 2, count: 10);
        var entity = Start(Later, _journal);

        Assert.IsType<Unknown>(Receive(entity, Later, new NeedDecision(New(1)))[^1].Message);
        Assert.IsType<Unknown>(Assert.Single(Receive(entity, Later, new Prepare(New(1), Operation.None))).Message);

        var response = Receive(Start(Begin, _journal), Begin, new Prepare(New(1), Operation.None))[^1].Message;
        Assert.Equal(Vote.No, Assert.IsType<Voted>(response).Vote);
    }

    [Fact]
    public void A_seal_should_not_contradict_an_expired_commit()
    {
        Commit(NewEntity(), first: 1, count: 10);
        var entity = Start(Later, _journal);

        Assert.IsType<Unknown>(Receive(entity, Later, new NeedDecision(New(1)))[^1].Message);

        var response = Receive(Start(Begin, _journal), Begin, new NeedDecision(New(1)))[^1].Message;
        Assert.Equal(Decision.Commit, Assert.IsType<Decide>(response).Decision);
    }

    [Fact]
    public void A_former_instance_should_write_before_it_acknowledges_a_commit_that_seems_expired()
    {
        Commit(NewEntity(), first: 2, count: 10);

        var effects = Receive(Start(Later, _journal), Later, new Decide(New(1), Decision.Commit));

        Assert.Equal([EffectKind.Persist, EffectKind.SendWhenDurable], effects.Select(effect => effect.Kind));
    }

    [Fact]
    public void An_entity_that_passivates_after_each_commit_should_not_accumulate_them()
    {
        foreach (var serial in Enumerable.Range(1, 10))
        {
            var (entity, transaction) = (Start(Begin, _journal), New(serial));
            Receive(entity, Begin, new Prepare(transaction, Operation.None, new RequestTag((uint)serial, 0, serial, true)));
            entity.Answer(Begin, transaction.Id, Vote.Yes, reason: null, _effects);
            entity.Receive(Begin, Voter, new Decide(transaction, Decision.Commit), _effects);
            entity.Tick(Begin + Settings.DecisionWait, _effects);
            _journal.AddRange(_effects.Items.Select(effect => effect.Event).OfType<IEvent>());
            foreach (var acknowledged in _effects.Items.Select(effect => effect.Message).OfType<Acknowledged>().ToList())
                Receive(entity, Begin + Settings.DecisionWait, new Forget(acknowledged.Transaction.Id));
            Assert.Empty(entity.Branches);
        }

        Assert.Equal(New(10), Assert.Single(Start(Begin, _journal).Branches).Transaction);
    }

    [Fact]
    public void An_entity_that_is_started_for_a_forget_should_store_it_before_any_tick()
    {
        Commit(NewEntity(), first: 1, count: 1);

        Receive(Start(Begin, _journal), Begin, new Forget(New(1).Id));

        Assert.Empty(Start(Begin, _journal).Branches);
    }

    private static ParticipantRole NewEntity() => new("a", Settings, isOneJournal: true);

    private static Transaction New(int serial) => new(new($"t{serial}"), serial, CommitProtocol.TwoPhase, Voter.Node, ["a"], [], serial);

    private ParticipantRole Start(TimeSpan now, List<IEvent> journal)
    {
        var entity = NewEntity();
        journal.ForEach(entity.Recover);
        entity.Start(now, _effects);
        return entity;
    }

    private ParticipantRole Commit(ParticipantRole entity, int first, int count)
    {
        foreach (var serial in Enumerable.Range(first, count))
        {
            var transaction = New(serial);
            entity.Receive(Begin, Voter, new Prepare(transaction, Operation.None, new RequestTag((uint)serial, 0, serial, true)), _effects);
            entity.Answer(Begin, transaction.Id, Vote.Yes, reason: null, _effects);
            entity.Receive(Begin, Voter, new Decide(transaction, Decision.Commit), _effects);
            entity.Receive(Begin, Voter, new Forget(transaction.Id), _effects);
        }

        _journal.AddRange(_effects.Items.Select(effect => effect.Event).OfType<IEvent>());
        return entity;
    }

    /// <returns>The effects, without reminders.</returns>
    private List<Effect> Receive(ParticipantRole entity, TimeSpan now, IMessage message)
    {
        _effects.Clear();
        entity.Receive(now, Voter, message, _effects);
        _journal.AddRange(_effects.Items.Select(effect => effect.Event).OfType<IEvent>());
        return [.. _effects.Items.Where(effect => effect.Kind != EffectKind.Remind)];
    }
}
