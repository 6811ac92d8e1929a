using System.Reflection;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Replica;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Core.Support;
using Xunit;

namespace Akka.Consensus.Core.Tests.StateMachines;

/// <summary>Application state machines, hosted next to the locks.</summary>
public sealed class StateMachineTableSpec
{
    private const string Name = "sum";

    private static readonly ClientId Client = new("c");
    private static readonly SessionId Session = new(1);

    private readonly Effects _effects = new();
    private readonly List<Exception> _reported = [];
    private readonly HashSet<LogIndex> _skipped = [];
    private long _index;

    [Fact(DisplayName = "A command that is in the log twice should be applied once, also after a snapshot")]
    public void A_command_should_be_carried_out_once()
    {
        var table = NewTable();

        Assert.Equal(ResultOf(5), Ask(table, 1, 5));
        Assert.Equal(ResultOf(5), Ask(table, 1, 5));
        var restored = Restored(table);

        Assert.Equal(ResultOf(5), Ask(restored, 1, 5));
        Assert.Equal(ResultOf(7), Ask(restored, 2, 2));
        Assert.Equal(ResultOf(5), Query(table));
    }

    [Fact(DisplayName = "An exception or an oversized result should give a repeatable CommandFailed and not stop the replica")]
    public void What_it_throws_should_be_an_answer()
    {
        var table = NewTable();

        Assert.Equal(new CommandFailed(), Ask(table, 1, Sum.Throws));
        Assert.Equal(new CommandFailed(), Ask(Restored(table), 1, Sum.Throws));
        Assert.Equal(new CommandFailed(), Ask(table, 2, Sum.SaysTooMuch));
        Assert.Equal(ResultOf(3), Ask(table, 3, 3));
        Assert.Equal(2, _reported.Count);
    }

    [Fact(DisplayName = "An application's FileNotFoundException should not be mistaken for a missing assembly")]
    public void A_file_that_is_not_found_should_be_an_answer() => Assert.Equal(new CommandFailed(), Ask(NewTable(), 1, Sum.KnowsNoFile));

    [Theory(DisplayName = "A process-local failure should stop the replica, unless the operator configures the command to be skipped")]
    [InlineData(Sum.RunsOutOfMemory)]
    [InlineData(Sum.LacksALibrary)]
    [InlineData(Sum.LacksALibraryOfAnyVersion)]
    public void What_one_process_may_lack_should_be_no_answer(long number)
    {
        var failure = Assert.Throws<ProcessFailure>(() => Ask(NewTable(), 1, number));

        Assert.Contains("skip-commands = [3]", failure.Message, StringComparison.Ordinal);
        _skipped.Add(new LogIndex(3));
        var table = NewTable();
        Assert.Equal(new CommandFailed(), Ask(table, 1, number));
        Assert.Equal(ResultOf(4), Ask(table, 2, 4));
    }

    [Fact(DisplayName = "A command for a state machine that is not installed in the log should be refused, even if it is registered")]
    public void An_unknown_state_machine_should_be_refused()
    {
        var table = NewTable(isInstalled: false);

        Assert.Equal(new NoSuchStateMachine(), Ask(table, 1, 1));
        Assert.Equal(new NoSuchStateMachine(Refusal.Busy), Query(table));
        Assert.Equal(new NoSuchStateMachine(), Ask(Restored(table), 1, 1));
    }

    [Theory(DisplayName = "A replica with a missing or different state machine should not apply its commands, and name what to register")]
    [InlineData(null)]
    [InlineData("another kind")]
    public void A_replica_without_the_state_machine_should_stop(string? kind)
    {
        var lacking = NewTable(kind);

        var refused = Assert.Throws<CannotApplyException>(() => Ask(lacking, 1, 1));

        Assert.Contains($"{Sum.Kind} as '{Name}'", refused.Message, StringComparison.Ordinal);
        Assert.Equal(new NoSuchStateMachine(), Query(NewTable(kind)));
    }

    [Fact(DisplayName = "A snapshot of an unregistered state machine should be refused with advice, unless it was never used")]
    public void A_snapshot_of_an_unknown_state_machine_should_be_refused()
    {
        var used = NewTable();
        var unused = Written(used);
        Ask(used, 1, 1);

        Unstarted(null).Read(new LogIndex(_index), new StateReader(unused));
        var refused = Assert.Throws<CannotApplyException>(() => Unstarted(null).Read(new LogIndex(_index), new StateReader(Written(used))));

        Assert.Contains($"{Sum.Kind} as '{Name}'", refused.Message, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "A state machine that fails to save should skip one snapshot and not stop the replica")]
    public void What_cannot_be_saved_should_cost_a_snapshot()
    {
        var (self, settings, table) = (new NodeId("a"), new GroupSettings { SnapshotInterval = 2 }, NewTable());
        var learner = new Learner(self, Quorum.Majority([self]), settings, table, new SnapshotTransfer());
        Command Entry(int sequence, long number) => new SessionRequest(Session, sequence, 0, Add(number));
        var log = Fingerprint.Empty;
        void Learn(params Command[] entries)
        {
            _effects.Clear();
            learner.Receive(TimeSpan.Zero, self, new Chosen(learner.Applied, log, entries), _effects);
            foreach (var entry in entries)
                entry.AddTo(ref log);
        }

        // The learner assigns its own indexes, and the session is already open.
        Learn(Entry(1, Sum.CannotBeSaved), Entry(2, 1));
        Assert.DoesNotContain(_effects.Items, e => e.Kind == EffectKind.Save);

        Learn(Entry(3, 1), Entry(4, 1));
        Assert.Contains(_effects.Items, e => e.Kind == EffectKind.Save);
        Assert.Equal(new LogIndex(4), learner.Applied);
    }

    [Fact(DisplayName = "A replica that lacks a state machine should store the snapshots needed for voting, but answer no queries")]
    public void A_replica_without_the_state_machine_should_store_snapshots()
    {
        var (self, other) = (new NodeId("a"), new NodeId("b"));
        var table = NewTable();
        Ask(table, 1, 5);
        var snapshot = Snapshot.Of(new LogIndex(10), Fingerprint.Empty, Written(table));
        var (settings, lacking) = (new GroupSettings(), Unstarted(null));
        var learner = new Learner(self, Quorum.Majority([self, other, new NodeId("c")]), settings, lacking, new SnapshotTransfer());
        var replica = new ReplicaRole(self, settings, learner, lacking);
        void Hear(IMessage message) => replica.Receive(TimeSpan.Zero, RoleAddress.Learner(other), message, _effects);

        Hear(new NeedSnapshot(new LogIndex(10), other));
        _effects.Clear();
        Hear(new SnapshotChunk(snapshot.Index, snapshot.Log, snapshot.State.Length, snapshot.Checksum, 0, snapshot.State.ToArray(),
            Snapshot.ChecksumOf(snapshot.State.ToArray())));
        Assert.Equal(snapshot.Checksum, Assert.Single(_effects.Items, e => e.Kind == EffectKind.Save).Snapshot!.Checksum);
        _effects.Clear();
        Hear(new SnapshotSaved(snapshot.Index, IsDurable: true));
        Hear(new AnswerClient(LogIndex.Zero, new StateMachineQuery(Client, 1, Name, new Value([]), IsLinearizable: false), 1));

        Assert.Contains($"{Sum.Kind} as '{Name}'", replica.HaltReason, StringComparison.Ordinal);
        Assert.Equal(new Snapshotted(snapshot.Index, snapshot.Log), Assert.Single(_effects.Items).Message);
    }

    [Theory(DisplayName = "A backup should wait for the first save in format 3, and be refused only if that fails")]
    [InlineData(5, typeof(BackupChunk))]
    [InlineData(Sum.CannotBeSaved, typeof(RequestRefused))]
    public void A_backup_should_wait_for_the_first_save(long command, Type reply)
    {
        var (table, self, settings) = (NewTable(), new NodeId("a"), new GroupSettings());
        var learner = new Learner(self, Quorum.Majority([self]), settings, table, new SnapshotTransfer());
        var keeper = new MachineKeeper(self, settings, learner, table.Machines);
        var (source, replies) = (new BackupSource(self, settings, learner, keeper), new Effects());
        var fetch = new FetchBackup(Client, 1, self, default, new FetchSnapshot(default, 0));
        Ask(table, 1, command);
        table.Apply(TimeSpan.Zero, new LogIndex(++_index), new CheckMachine(Name, new MachineTerms(Version: 1, "", Limit: 1000)), _effects);

        source.Serve(TimeSpan.Zero, fetch, replies);
        Assert.Empty(replies.Items);

        keeper.Proceed(TimeSpan.Zero, hasCaughtUp: true, _effects);
        for (var i = 0; table.Machines.Machines[Name].Lane!.Saver is { Digest: null, Failure: null }; i++)
        {
            if (_effects.Items[i].Message is Job job)
                keeper.Receive(TimeSpan.Zero, job.Run(), _effects);
        }

        source.Serve(TimeSpan.Zero, fetch, replies);
        Assert.IsType(reply, Assert.Single(replies.Items).Message);
    }

    private static CommandResult ResultOf(long number) => new CommandResult(new Value(BitConverter.GetBytes(number)));

    private static ApplyCommand Add(long number) => new(Name, new Value(BitConverter.GetBytes(number)));

    private SessionTable NewTable(string? kind = Sum.Kind, bool isInstalled = true)
    {
        var table = Unstarted(kind);
        table.Apply(TimeSpan.Zero, new LogIndex(1), new OpenSession(Client, 1, TimeSpan.FromSeconds(10)), _effects);
        if (isInstalled)
            table.Apply(TimeSpan.Zero, new LogIndex(2), new InstallStateMachine(Name, Sum.Kind), _effects);
        _index = 2;
        return table;
    }

    private SessionTable Unstarted(string? kind) => new(new StateMachineTable(new LockTable(TableLimits.Standard),
        kind is null ? [] : [new RegisteredStateMachine(Name, kind, () => new Sum())], (_, thrown) => _reported.Add(thrown), _skipped));

    private SessionTable Restored(SessionTable table)
    {
        var restored = Unstarted(Sum.Kind);
        restored.Read(new LogIndex(_index), new StateReader(Written(table)));
        return restored;
    }

    private static byte[] Written(SessionTable table)
    {
        var writer = new StateWriter();
        table.Write(writer);
        return writer.ToArray();
    }

    private Answer Ask(SessionTable table, long sequence, long number)
    {
        _effects.Clear();
        table.Apply(TimeSpan.Zero, new LogIndex(++_index), new SessionRequest(Session, sequence, 0, Add(number)), _effects);
        table.FlushAnswers(_effects);
        return _effects.Items.Select(e => e.Message).OfType<SessionAnswers>().Single().Items.Single().Answer;
    }

    private Answer Query(SessionTable table)
    {
        _effects.Clear();
        table.Answer(TimeSpan.Zero, new LogIndex(_index), new StateMachineQuery(Client, 1, Name, new Value([]), true), _effects);
        return _effects.Items.Select(e => e.Message).OfType<StateMachineQueryAnswer>().Single().Answer;
    }

    /// <summary>Adds numbers. Some special numbers make it misbehave.</summary>
    private sealed class Sum : IApplicationStateMachine
    {
        public const string Kind = "a sum";
        public const long Throws = -1;
        public const long SaysTooMuch = -2;
        public const long RunsOutOfMemory = -3;
        public const long CannotBeSaved = -4;
        public const long LacksALibrary = -5;
        public const long LacksALibraryOfAnyVersion = -6;
        public const long KnowsNoFile = -7;

        private long _sum;
        private int _refusals;

        public ReadOnlyMemory<byte> Apply(ReadOnlyMemory<byte> command)
        {
            switch (BitConverter.ToInt64(command.Span))
            {
                case Throws:
                    throw new InvalidOperationException("as it likes");
                case SaysTooMuch:
                    return new byte[StateMachineLimits.MaxBytes + 1];
                case RunsOutOfMemory:
                    throw new InsufficientMemoryException();
                case LacksALibrary:
                    throw new InvalidOperationException("no prices", FailureToLoad("Shop.Prices, Version=1.0.0.0"));
                case LacksALibraryOfAnyVersion:
                    throw FailureToLoad("Shop.Prices");
                case KnowsNoFile:
                    throw new FileNotFoundException("it is not in the catalogue", "prices.txt");
                case CannotBeSaved:
                    _refusals++;
                    return Query(default);
                case var number:
                    _sum += number;
                    return Query(default);
            }
        }

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => BitConverter.GetBytes(_sum);

        public ReadOnlyMemory<byte> Save() => _refusals-- > 0 ? throw new InvalidOperationException("not now") : Query(default);

        public void Restore(ReadOnlyMemory<byte> saved) => _sum = BitConverter.ToInt64(saved.Span);

        private static Exception FailureToLoad(string library) => Record.Exception(() => Assembly.Load(library));
    }
}
