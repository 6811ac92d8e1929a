using Akka.Consensus.Core.Configuration;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Replica;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;

namespace Akka.Consensus.Core.Tests.StateMachines;

/// <summary>Three voters and a learner that apply one log, with a state machine that adds numbers. The first voter leads.</summary>
internal sealed class MachineGroup
{
    public const string Name = "sum";
    public const long Poison = 100;
    public const string NoLocale = "The host lacks the locale.";

    private static readonly ClientId Client = new("c");
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(250);

    private readonly List<Command> _log = [];
    private readonly Queue<Action> _messages = new();
    private Membership _membership;
    private TimeSpan _now;
    private long _numbers;

    public MachineGroup(GroupSettings? settings = null)
    {
        Settings = settings ?? new GroupSettings();
        var founded = Membership.Founded([.. "abcd".Select(id => new NodeId($"{id}"))]);
        _membership = founded with
        {
            Level = Versions.Current,
            Revision = 1,
            Index = new LogIndex(2),
            Members = founded.Members.SetItem(3, founded.Members[3] with { Role = MemberRole.Learner }),
        };
        _log.AddRange([new OpenSession(Client, 1, TimeSpan.FromHours(1)), new Reconfigure(_membership, IsStopSign: false),
            new InstallStateMachine(Name, Name)]);
        Nodes = [.. founded.Members.Select(member => new Node(this, member.Id))];
        Nodes.ForEach(node => node.Start());
        Pass(seconds: 3);
    }

    public GroupSettings Settings { get; }

    public List<Node> Nodes { get; }

    public Node Learner => Nodes[3];

    public IReadOnlyList<Command> Log => _log;

    /// <summary>What the members have answered the client, in order.</summary>
    public List<Answer> Answers { get; } = [];

    /// <summary>Chooses a command, and returns its index.</summary>
    public LogIndex Add(long number)
    {
        var sequence = _log.OfType<SessionRequest>().Count() + 1;
        _log.Add(new SessionRequest(new SessionId(1), sequence, 0, new ApplyCommand(Name, new Value(BitConverter.GetBytes(number)))));
        return new LogIndex(_log.Count);
    }

    public void Remove(Node node)
    {
        _membership = _membership.Retire([node.Id]) with { Revision = _membership.Revision + 1, Index = new(_log.Count + 1) };
        _log.Add(new Reconfigure(_membership, IsStopSign: false));
    }

    /// <summary>Starts a node that the log has not added yet.</summary>
    public Node StartOutsider()
    {
        Nodes.Add(new Node(this, new NodeId("e")));
        Nodes[^1].Start();
        return Nodes[^1];
    }

    /// <summary>Sends an operator's request once. The result repeats it.</summary>
    public Func<IReply> BeginSkip(LogIndex command)
    {
        var request = new ManageMachine(Client, 1, ++_numbers, Name, MachineAction.Skip) { Index = command };
        Ask();
        return Ask;

        IReply Ask() => Nodes[0].Supervisor.Manage(_now, request, Propose);
    }

    /// <summary>Asks for a skip, and returns the answer a few seconds later.</summary>
    public IReply Skip(LogIndex command)
    {
        var ask = BeginSkip(command);
        Pass(seconds: 3);
        return ask();
    }

    public void Repair(Node source) =>
        Nodes[0].Supervisor.Manage(_now, new ManageMachine(Client, 1, ++_numbers, Name, MachineAction.Repair) { Source = source.Id },
            Propose);

    /// <summary>What the leader lists for a node.</summary>
    public MachineReport ReportOf(Node node) => Nodes[0].Supervisor.Describe(_now).Single(report => report.Node == node.Id);

    /// <summary>Why the leader would refuse a command; null if it would admit it.</summary>
    public Refusal? FindRefusal(string name) =>
        Nodes[0].Supervisor.Admit(_now, new SessionRequest(new SessionId(1), 1, 0, new ApplyCommand(name, new Value([]))))
            is SessionRequest { Body: RefuseCommand refused } ? refused.Reason : null;

    public void Pass(int seconds, Action? eachStep = null)
    {
        for (var end = _now + TimeSpan.FromSeconds(seconds); _now < end; _now += Step)
        {
            eachStep?.Invoke();
            Nodes.ForEach(node => node.Tick());
            while (_messages.TryDequeue(out var deliver))
                deliver();
            Nodes[0].Supervisor.Propose(_now, Settings.ElectionTimeout, Propose);
        }
    }

    private bool Propose(Command entry)
    {
        _log.Add(entry);
        return true;
    }

    /// <summary>One member. Its snapshot survives a restart.</summary>
    internal sealed class Node(MachineGroup group, NodeId id)
    {
        private readonly Queue<Action> _jobs = new();
        private ReplicaRole _replica = null!;
        private Snapshot? _stored;

        public NodeId Id => id;

        public MachineSupervisor Supervisor { get; private set; } = null!;

        public Learner Core { get; private set; } = null!;

        /// <summary>Whether its jobs wait, as they do while a call has not returned.</summary>
        public bool IsStuck { get; set; }

        /// <summary>Whether its disk refuses snapshots.</summary>
        public bool IsFull { get; set; }

        /// <summary>What its code subtracts from each command.</summary>
        public long Fee { get; set; }

        /// <summary>Whether its next process runs on a host without the state machine's locale.</summary>
        public bool LacksLocale { get; set; }

        /// <inheritdoc cref="IApplicationStateMachine.UsesSubstituteLocale"/>
        public bool UsesSubstitute { get; set; }

        /// <summary>It gets no entries after this index.</summary>
        public long KnowsUpTo { get; set; } = long.MaxValue;

        /// <summary>Whether it has the memory for the command <see cref="Poison"/>.</summary>
        public bool HasMemory { get; set; }

        /// <summary>What it has reported to its own proposer, in order.</summary>
        public List<MachineReport> Reported { get; } = [];

        /// <summary>How many jobs wait. Each would take a thread.</summary>
        public int Jobs => _jobs.Count;

        public void Start()
        {
            var sum = new RegisteredStateMachine(Name, Name, () => new Sum(this))
            {
                FindLocaleProblem = _ => LacksLocale ? NoLocale : null,
            };
            var settings = group.Settings;
            var table = new StateMachineTable(new LockTable(TableLimits.Standard), [sum], (_, _) => { })
            {
                Settings = settings,
                Instance = ++group._numbers,
            };
            var sessions = new SessionTable(table);
            var learner = Core = new Learner(id, group._membership.ToQuorum(), settings, sessions, new SnapshotTransfer());
            _replica = new ReplicaRole(id, settings, learner, sessions, new MachineKeeper(id, settings, learner, table));
            Supervisor = new MachineSupervisor(id, settings, locale: "");
            _jobs.Clear();
            if (_stored is not null)
                _replica.Recover(_stored);
            Receive(new VotingStatus(IsAdmitted: true) { Membership = group._membership });
        }

        public void Tick()
        {
            Supervisor.Membership = group._membership;
            var (applied, known) = ((int)_replica.Applied.Value, (int)Math.Min(KnowsUpTo, group._log.Count));
            Receive(new Chosen(_replica.Applied, _replica.Log, group._log[applied..Math.Max(applied, known)]));
            Run(effects => _replica.Tick(group._now, effects));
            while (!IsStuck && _jobs.TryDequeue(out var job))
                job();
        }

        private void Receive(IMessage message) => Run(effects => _replica.Receive(group._now, RoleAddress.Acceptor(id), message, effects));

        private void Run(Action<Effects> step)
        {
            var effects = new Effects();
            step(effects);
            foreach (var effect in effects.Items)
                Execute(effect);
        }

        private void Execute(Effect effect)
        {
            switch (effect.Message)
            {
                case Job job:
                    _jobs.Enqueue(() => Receive(job.Run()));
                    break;
                case SessionAnswers answers:
                    group.Answers.AddRange(answers.Items.Select(item => item.Answer));
                    break;
                case Applied applied:
                    Supervisor.Observe(group._now, applied);
                    break;
                case MachineReports reports when group.Nodes.Find(node => node.Id == effect.To.Node) is { } to:
                    Reported.AddRange(to == this ? reports.Reports : []);
                    group._messages.Enqueue(() => to.Run(effects => to.Supervisor.Receive(group._now, id, reports, effects)));
                    break;
                case FetchSnapshot or SnapshotChunk when group.Nodes.Find(node => node.Id == effect.To.Node) is { } to:
                    group._messages.Enqueue(
                        () => to.Run(effects => to._replica.Receive(group._now, RoleAddress.Learner(id), effect.Message, effects)));
                    break;
                case MachineVerdict verdict:
                    Receive(verdict);
                    break;
                case var _ when effect.Snapshot is { } snapshot:
                    _stored = IsFull ? _stored : snapshot;
                    group._messages.Enqueue(() => Receive(new SnapshotSaved(snapshot.Index, IsDurable: !IsFull)));
                    break;
            }
        }
    }

    private sealed class Sum(Node node) : IApplicationStateMachine
    {
        private long _sum;

        public bool UsesSubstituteLocale => node.UsesSubstitute;

        public ReadOnlyMemory<byte> Apply(ReadOnlyMemory<byte> command)
        {
            var number = BitConverter.ToInt64(command.Span);
            _sum += number == Poison && !node.HasMemory ? throw new InsufficientMemoryException() : number - node.Fee;
            return Save();
        }

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => Save();

        public ReadOnlyMemory<byte> Save() => BitConverter.GetBytes(_sum);

        public Func<SavedState> Freeze()
        {
            var saved = new SavedState(Save(), Digest: _sum) { UsesSubstituteLocale = node.UsesSubstitute };
            return () => saved;
        }

        public void Restore(ReadOnlyMemory<byte> saved) => _sum = BitConverter.ToInt64(saved.Span);
    }
}
