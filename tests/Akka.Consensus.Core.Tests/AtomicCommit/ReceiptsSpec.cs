using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Entities;
using Akka.Consensus.Core.AtomicCommit.Requests;
using Xunit;

namespace Akka.Consensus.Core.Tests.AtomicCommit;

/// <summary>How long a participant remembers ids, and what a client concludes from its reports.</summary>
public sealed class ReceiptsSpec
{
    private static readonly CommitSettings Settings = new();
    private static readonly CommitSettings Small = new() { MinReceiptBytes = 0, MaxOldIds = 200 };
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);
    private static readonly RoleAddress Voter = new(Role.Coordinator, "n1");

    private long _serial;

    [Fact]
    public void A_burst_of_queries_should_share_a_write_that_follows_them()
    {
        var (entity, effects) = (NewEntity(Settings), new Effects());
        for (var key = 0u; key < 100; key++)
            entity.Receive(TimeSpan.Zero, Voter, new ReceiptQuery(new ClientId("c"), key, key, IsFenced: true), effects);
        var reminder = Assert.Single(effects.Items.Select(e => e.Message).OfType<Reminder>());
        effects.Clear();

        entity.Receive(reminder.Delay, Voter, reminder.Message, effects);

        Assert.Equal([EffectKind.Persist, .. Enumerable.Repeat(EffectKind.SendWhenDurable, 99)], effects.Items.Select(e => e.Kind));
    }

    [Fact]
    public void A_busy_entity_should_remember_an_id_for_the_whole_retention()
    {
        var (entity, moved) = (NewEntity(Settings), NewEntity(Settings));
        for (var key = 0u; key < Settings.MaxOutcomes + 2000; key++)
            Assert.Equal(AbortCause.None, Attempt(entity, key, TimeSpan.FromMilliseconds(key)));
        moved.Recover(entity.CreateCheckpoint());

        Assert.Equal(AbortCause.None, Attempt(moved, uint.MaxValue, Settings.IdRetention));
        Assert.Equal(AbortCause.Repeated, Attempt(moved, 0, Settings.IdRetention));
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void A_busy_participant_should_remember_each_id_for_a_day(bool isEntity, bool isChosen)
    {
        var (first, moved) = (new ParticipantRole("p1", Settings, isEntity), new ParticipantRole("p1", Settings, isEntity));
        var keys = Enumerable.Range(1, 5000).Select(i => unchecked((uint)i * 2_654_435_761)).ToList();
        foreach (var (index, key) in keys.Index())
            first.Receipts.Add(ReceiptOf(key) with { At = TimeSpan.FromSeconds(index), IsRepeatable = isChosen });
        moved.Recover(first.CreateCheckpoint());

        Assert.Equal(AbortCause.None, Attempt(moved, 0, Day));
        Assert.All(keys, key => Assert.Equal(key, moved.Receipts.Find(key)?.Key));
        Assert.Equal(AbortCause.Repeated, Attempt(moved, keys[0], Day));
        Attempt(moved, 1, Day + Hour);
        Assert.Null(moved.Receipts.Find(keys[0]));
    }

    [Fact]
    public void An_id_should_outlast_99_999_later_ones_and_any_number_of_generated_ones()
    {
        var receipts = new Receipts(Settings with { MinReceiptBytes = 0 });
        for (var key = 0u; key < 250_000; key++)
            receipts.Add(ReceiptOf(key) with { IsRepeatable = key < 100_000 });
        Assert.True(receipts.HasRoom(Hour));
        Assert.NotNull(receipts.Find(0));

        for (var key = 250_000u; key < 260_000; key++)
            receipts.Add(ReceiptOf(key) with { At = Hour });
        receipts.ExpireExcess(2 * Hour);

        Assert.NotNull(receipts.Find(10_000));
        Assert.InRange(receipts.Weight, 50_000, 51_000);
    }

    [Fact]
    public void An_old_id_should_give_the_caller_its_outcome_without_result_reason_or_value()
    {
        var (receipts, result) = (new Receipts(Small), new Operation(1, "", Value.Of("result")));
        receipts.Add(ReceiptOf(1) with { Result = result, Digest = 7 });
        receipts.Add(ReceiptOf(2) with { Result = result, Digest = 7, Refusal = "why" });
        receipts.ExpireExcess(Hour);

        Assert.Empty(Assert.IsType<Step.Committed>(Repeat(1, digest: 7)).Results);
        Assert.Equal(new Abort(AbortCause.Refused, 0, OldId.Refusal), Assert.IsType<Step.Aborted>(Repeat(2, digest: 7)).Abort);
        Assert.IsType<Step.Committed>(Assert.IsType<Step.Mismatch>(Repeat(1, digest: 8)).First);

        Step Repeat(uint key, ulong digest) => new Execution(new RequestTag(key, digest, 0, IsRepeatable: true), TimeSpan.MaxValue, Small)
            .OnReceipts(Hour, [new ReceiptReport(new ClientId("c1"), 1, receipts.Find(key))]);
    }

    [Fact]
    public void A_replay_that_meets_an_id_twice_should_remember_the_later_outcome()
    {
        var receipts = new Receipts(Small);
        receipts.Add(ReceiptOf(1) with { Refusal = "why" });
        receipts.ExpireExcess(Hour);
        receipts.Add(ReceiptOf(1) with { At = Hour });
        receipts.ExpireExcess(2 * Hour);

        Assert.Equal(ReceiptOf(1) with { At = Hour, Result = Receipt.DroppedResult }, receipts.Find(1));
    }

    [Fact]
    public void A_clock_that_is_set_forward_should_not_age_old_ids()
    {
        var entity = NewEntity(Small);
        Attempt(entity, 1, TimeSpan.Zero);
        entity.Receipts.ExpireExcess(Hour);

        entity.Receive(default, default, new WallClockChanged(7 * Day), new Effects());

        Attempt(entity, 2, Day);
        Assert.Equal(AbortCause.Repeated, Attempt(entity, 1, Day));
    }

    [Fact]
    public void A_quiet_entity_should_remember_its_ids_and_results_beyond_a_day()
    {
        var (entity, result) = (NewEntity(Settings), new Operation(1, "", Value.Of("result")));
        for (var day = 0u; day < 100; day++)
            Attempt(entity, day, day * Day, result: result);

        Assert.Equal(result, entity.Receipts.Find(0)?.Result);
    }

    [Fact]
    public void A_full_memory_should_refuse_only_new_ids_until_old_ones_expire()
    {
        var entity = NewEntity(Settings with { MaxReceiptBytes = 3 * ReceiptOf(0).Size });
        for (var key = 0u; key < 3; key++)
            Assert.Equal(AbortCause.None, Attempt(entity, key, TimeSpan.Zero));

        Assert.Equal(AbortCause.Overloaded, Attempt(entity, 3, Settings.IdRetention));
        Assert.Equal(AbortCause.Repeated, Attempt(entity, 0, Settings.IdRetention));
        Assert.Equal(AbortCause.None, Attempt(entity, 4, Settings.IdRetention, isRepeatable: false));
        Assert.Equal(AbortCause.None, Attempt(entity, 3, Settings.IdRetention + TimeSpan.FromTicks(1)));
        Assert.Equal(AbortCause.Repeated, Attempt(entity, 0, Hour));
    }

    [Fact]
    public void A_full_process_should_refuse_new_calls_and_forget_no_id()
    {
        var use = 0.0;
        var entity = new ParticipantRole("p1", Settings, isOneJournal: true) { ShareMemory = _ => use };
        for (var key = 0u; key < 1000; key++)
            Attempt(entity, key, TimeSpan.Zero);

        use = 1;
        Assert.Equal(AbortCause.Overloaded, Attempt(entity, 1000, 2 * Settings.Patience));
        Assert.Equal(AbortCause.Overloaded, Attempt(entity, 1001, 2 * Settings.Patience, isRepeatable: false));
        Assert.Equal(Settings.MinOutcomes, entity.OutcomeCount);
        Assert.Equal(AbortCause.Repeated, Attempt(entity, 0, Hour));

        use = 0.9;
        Assert.Equal(AbortCause.None, Attempt(entity, 1000, Hour));
    }

    [Fact]
    public void An_entity_should_report_the_memory_of_its_ids_and_release_it_as_they_expire()
    {
        var bytes = 0L;
        var entity = new ParticipantRole("p1", Settings with { MinReceiptBytes = 0 }, isOneJournal: true)
        {
            ShareMemory = reported => (bytes = reported) * 0,
        };
        for (var key = 0u; key < 5000; key++)
            Attempt(entity, key, TimeSpan.Zero);
        Assert.InRange(bytes / 5000, 96, 160);

        Attempt(entity, 5000, Hour);
        Assert.InRange(bytes / 5000, 32, 48);
    }

    [Fact]
    public void A_receipt_from_a_clock_that_was_far_ahead_should_not_keep_later_ones()
    {
        var receipts = new Receipts(Small);
        receipts.Add(ReceiptOf(1) with { At = 7 * Day });
        receipts.Add(ReceiptOf(2));

        receipts.ExpireExcess(Hour);

        Assert.Equal(1u, Assert.Single(receipts.Items).Key);
    }

    [Fact]
    public void A_queue_of_receipts_should_behave_like_a_list_while_it_grows_and_shrinks()
    {
        var (queue, expected, random) = (new ReceiptQueue(), new List<Receipt>(), new Random(1));
        for (var step = 0; step < 20_000; step++)
        {
            var key = new UInt128(ulong.MaxValue, (ulong)random.Next(300));
            Assert.Equal(expected.FindLast(receipt => receipt.Key == key), queue.Find(key));
            if (expected.Count > 0 && random.Next(10) < (step / 1000 % 2 == 0 ? 3 : 8))
            {
                Assert.Equal(expected[0], queue.Dequeue());
                expected.RemoveAt(0);
                continue;
            }

            var result = random.Next(2) == 0 ? null : new Operation(-step, "語", Value.Of(new string('x', random.Next(1000))));
            expected.Add(new Receipt(key, ulong.MaxValue, step % 2 == 0, new TimeSpan(step), result, step % 3 == 0 ? "" : null)
            {
                HasShortLivedResult = step % 5 == 0,
            });
            queue.Enqueue(expected[^1]);
            if (step % 100 == 0)
                Assert.Equal(expected, queue.Items);
            Assert.Equal(expected.Sum(receipt => receipt.Size), queue.Bytes);
        }
    }

    [Theory]
    [InlineData(false, 2)]
    [InlineData(true, 1)]
    public void A_report_that_may_precede_the_commit_should_be_fetched_once_more(bool hasExpired, int results)
    {
        var execution = new Execution(new RequestTag(1, 0, 0, IsRepeatable: true), TimeSpan.MaxValue, Settings);
        var none = new ReceiptReport(new ClientId("c1"), 1, Receipt: null);
        var found = none with { Receipt = ReceiptOf(1) };

        Assert.IsType<Step.Lookup>(execution.OnReceipts(TimeSpan.Zero, [none, found]));
        var last = execution.OnReceipts(TimeSpan.Zero, [hasExpired ? none : found, found]);

        Assert.Equal(results, Assert.IsType<Step.Committed>(last).Results.Count);
    }

    [Theory]
    [InlineData(Vote.ReadOnly, false, 63)]
    [InlineData(Vote.ReadOnly, true, 200)]
    [InlineData(Vote.Yes, false, 200)]
    public void Only_reads_without_an_id_should_lose_their_results_early_and_none_its_commit(Vote vote, bool hasId, int results)
    {
        var (entity, result) = (NewEntity(Settings), new Operation(1, "", new Value(new byte[16 * 1024])));
        for (var key = 0u; key < 200; key++)
        {
            Attempt(entity, key, TimeSpan.FromSeconds(key), hasId, vote, result);
            var checkpoint = entity.CreateCheckpoint();
            entity = NewEntity(Settings);
            entity.Recover(checkpoint);
        }

        Assert.Equal(results, entity.Receipts.Items.Count(receipt => receipt.Result == result));
        Assert.Equal(result, entity.Receipts.Find(199)!.Result);
        Assert.Equal(AbortCause.Repeated, Attempt(entity, 0, TimeSpan.FromSeconds(200)));
    }

    [Fact]
    public void A_participant_should_know_for_a_day_that_it_has_dropped_an_id_early()
    {
        var (entity, restarted, ofFormerRelease) = (NewEntity(Small), NewEntity(Settings), NewEntity(Small));
        for (var key = 0u; key < 150; key++)
            Attempt(entity, key, TimeSpan.Zero);
        Attempt(entity, 150, Hour);
        Assert.True(entity.Receipts.RemembersAll(Hour));

        for (var key = 151u; key < 300; key++)
            Attempt(entity, key, Hour);
        Attempt(entity, 300, 2 * Hour);
        restarted.Recover(entity.CreateCheckpoint());
        ofFormerRelease.Recover(entity.CreateCheckpoint() with { IdsForgottenUpTo = null });

        Assert.All([entity, restarted, ofFormerRelease], each => Assert.False(each.Receipts.RemembersAll(2 * Hour)));
        Assert.True(restarted.Receipts.RemembersAll(Day + Hour));
    }

    [Fact]
    public void An_erasure_should_keep_the_outcomes_and_nothing_that_the_application_has_said()
    {
        var (entity, effects, id) = (NewEntity(Settings), new Effects(), new TransactionId("refused"));
        Attempt(entity, 1, TimeSpan.Zero, result: new Operation(1, "secret", Value.Of("secret")));
        var attempt = new Transaction(id, 9, CommitProtocol.TwoPhase, Voter.Node, ["p1"], [], 9);
        entity.Receive(TimeSpan.Zero, Voter, new Prepare(attempt, Operation.None, new RequestTag(2, 0, 9, IsRepeatable: true)), effects);
        entity.Reject(TimeSpan.Zero, id, AbortCause.Refused, "secret", effects, new Operation(1, "secret", Value.Of("secret")));

        entity.EraseResults();

        var kept = entity.CreateCheckpoint();
        Assert.Equal([(Receipt.DroppedResult, null), (null, OldId.Refusal)],
            kept.Receipts.OrderBy(receipt => receipt.Key).Select(receipt => (receipt.Result, receipt.Refusal)));
        Assert.Equal([null, null], kept.Ended.Select(outcome => outcome.Reason));
    }

    [Fact]
    public void A_participant_that_may_have_lost_rows_should_not_speak_for_the_others()
    {
        var (entity, effects) = (NewEntity(Settings), new Effects());
        entity.RefuseWork(RecoveryResult.Doubtful("It lacks events."));

        entity.Receive(TimeSpan.Zero, Voter, new ReceiptQuery(new ClientId("c"), 1, Key: 1, IsFenced: false), effects);

        Assert.False(effects.Items.Select(effect => effect.Message).OfType<ReceiptReport>().Single().RemembersAll);
    }

    [Fact]
    public void The_checkpoints_of_a_voter_should_have_no_reason_of_a_participant()
    {
        var (settings, effects) = (new CommitSettings { MaxOutcomes = 2 }, new Effects());
        var (coordinator, acceptor) = (new CoordinatorState(Voter.Node, settings), new Core.AtomicCommit.PaxosCommit.VoteState(settings));
        for (var i = 1; i < 10; i++)
        {
            var transaction = new Transaction(new($"t{i}"), i, CommitProtocol.PaxosCommit, Voter.Node, ["p1"], [Voter.Node], i);
            coordinator.Close(TransactionResult.Of(transaction, Decision.Abort, "secret"), effects);
            acceptor.Recover(new Core.AtomicCommit.PaxosCommit.VotesEnded($"t{i}", transaction.SerialNumber, Decision.Abort, "secret"));
        }

        acceptor.StoreForgotten(effects);

        var stored = effects.Items.Select(effect => effect.Event).ToList();
        Assert.Equal([null, null], stored.OfType<CoordinatorCheckpoint>().Last().Ended.Select(ended => ended.Reason));
        Assert.Equal([null, null], stored.OfType<Core.AtomicCommit.PaxosCommit.VotesCheckpoint>().Last().Ended.Select(e => e.Reason));
    }

    private static Receipt ReceiptOf(uint key) => new(key, 0, IsRepeatable: true, TimeSpan.Zero, Result: null, Refusal: null);

    private static ParticipantRole NewEntity(CommitSettings settings) => new("p1", settings, isOneJournal: true);

    /// <summary>Commits an attempt, or returns the cause of the entity's no.</summary>
    private AbortCause Attempt(ParticipantRole entity, uint key, TimeSpan now, bool isRepeatable = true, Vote vote = Vote.Yes,
        Operation? result = null)
    {
        var (id, effects) = (new TransactionId($"t{++_serial}"), new Effects());
        var attempt = new Transaction(id, _serial, CommitProtocol.TwoPhase, Voter.Node, ["p1"], [], _serial);
        entity.Receive(now, Voter, new Prepare(attempt, Operation.None, new RequestTag(key, 0, _serial, isRepeatable)), effects);
        entity.Answer(now, id, vote, reason: null, effects, result: result);
        var voted = effects.Items.Select(effect => effect.Message).OfType<Voted>().Single();
        entity.Receive(now, Voter, new Decide(attempt, voted.Vote != Vote.No ? Decision.Commit : Decision.Abort), effects);
        entity.Receive(now, Voter, new Forget(id), effects);
        return voted.Detail!.Cause;
    }
}
