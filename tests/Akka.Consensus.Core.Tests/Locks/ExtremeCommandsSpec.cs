using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Core.Tests.Leader;
using Xunit;

namespace Akka.Consensus.Core.Tests.Locks;

/// <summary>
/// A chosen command cannot be undone and is replayed at every restart. If applying it throws, every voter stops permanently. So no command
/// may throw, whatever its values and order. The same holds for the leader's timers that use those values.
/// </summary>
public sealed class ExtremeCommandsSpec
{
    private const int Runs = 40;
    private const int Length = 100;

    private static readonly TableLimits Limits = new() { Sessions = 6, RequestsOfSession = 2, Requests = 4, Reentries = 2 };

    [Fact(DisplayName = "Commands with any values should apply identically on all replicas, survive a snapshot and not break timers")]
    public void Commands_with_any_values_should_be_carried_out()
    {
        var answers = new HashSet<Type>();
        for (var seed = 1; seed <= Runs; seed++)
        {
            try
            {
                Run(seed, answers);
            }
            catch (Exception failure)
            {
                throw new InvalidOperationException($"seed {seed}: {failure.Message}", failure);
            }
        }

        // The values must be ordinary often enough to produce all the usual answers.
        Type[] usual = [typeof(Granted), typeof(Queued), typeof(BadName), typeof(TooManyRequests), typeof(Released), typeof(NotHeld),
            typeof(Cancelled), typeof(Revoked)];
        Assert.Empty(usual.Except(answers));
    }

    [Theory(DisplayName = "A leader should propose or refuse a command with any values, and keep working")]
    [MemberData(nameof(Kinds))]
    public void A_leader_should_live_with_any_command(string kind)
    {
        var values = new ExtremeValues(new Random(kind.Length));
        var type = ExtremeValues.Commands.Single(c => c.Name == kind);
        var leader = new LeaderRoleOfThree();
        leader.Establish();

        for (var i = 0; i < 300; i++)
        {
            // A leader must stop proposing after a stop-sign.
            var command = values.Command(type);
            leader.Role.Requests.Propose(command is Core.Members.Reconfigure change ? change with { IsStopSign = false } : command);
            leader.Tick();
            foreach (var member in LeaderRoleOfThree.Members)
                leader.Accept(member, leader.Role.Proposer.Last.Value);
            leader.Hear(leader.Ballot);
        }

        Assert.True(leader.Role.IsEstablished);
        Assert.Contains(leader.Ask(LeaderRoleOfThree.Request(1)), e => e.Message is Accept);
    }

    [Fact(DisplayName = "Any command that a voter accepts in-process should be deserializable by the others, or the log would stall")]
    public void What_is_let_in_should_be_read_by_others()
    {
        var values = new ExtremeValues(new Random(1));
        var client = new ClientId("c");
        var sound = 0;
        for (var i = 0; i < 5000; i++)
        {
            var command = values.Command() switch
            {
                OpenSession open => open with { Client = client },
                CloseSession close => close with { Client = client },
                var other => other,
            };
            if (new ClientCommands(client, [command]) is not { IsSound: true } asked)
                continue;
            sound++;
            var packet = new Serialization.Packet(RoleAddress.Client(client), asked);
            var read = (ClientCommands)Serialization.MessageCodec.ReadPacket(Serialization.MessageCodec.Write(packet)).Message;
            Assert.Equal(command, Assert.Single(read.Commands));
        }

        Assert.True(sound > 100);
    }

    public static TheoryData<string> Kinds => [.. ExtremeValues.Commands.Select(c => c.Name)];

    private static void Run(int seed, HashSet<Type> answers)
    {
        var random = new Random(seed);
        var values = new ExtremeValues(random);
        var replica = new Replica();
        var other = new Replica();
        for (var at = 1; at <= Length; at++)
        {
            var command = random.Next(3) == 0 ? values.Command() : Likely(random, values, replica);
            // Only leaders install state machines, and only registered ones. A node that lacks the state machine must stop.
            if (command is InstallStateMachine)
                command = new InstallStateMachine(Chain.Name, Chain.Name);
            if (random.Next(40) == 0)
                other = Replica.Of(replica.Written());

            var told = replica.Apply(new LogIndex(at), command);
            Assert.Equal(told.Select(Text), other.Apply(new LogIndex(at), command).Select(Text));
            Assert.True(at % 5 > 0 || replica.Written().AsSpan().SequenceEqual(other.Written()), "two replicas have different states");
            answers.UnionWith(told.OfType<SessionAnswers>().SelectMany(a => a.Items).Select(a => a.Answer.GetType()));
        }
    }

    private static string Text(IMessage message) => message is SessionAnswers answers ? string.Join(", ", answers.Items) : $"{message}";

    /// <summary>A request that is likely to refer to an open session and a held lock. Most random requests would have no effect.</summary>
    private static Command Likely(Random random, ExtremeValues values, Replica replica)
    {
        var (name, held) = (random.Next(2) == 0 ? "x" : "y", replica.HoldersOf(random.Next(2) == 0 ? "x" : "y"));
        var sequence = random.Next(1, 200);
        Request? body = random.Next(8) switch
        {
            0 or 1 => new Acquire(name, Waits: random.Next(3) > 0) { OwnerId = random.Next(3), Delay = TimeSpan.FromTicks(random.Next(3)) },
            2 => held is [var holder, ..] ? new ForceRelease(name, holder.Token, "ops") : null,
            3 => held is [var holder, ..] ? new Release(name, holder.Owner.Sequence, holder.Token) : null,
            4 => new CancelAcquire(name, random.Next(1, sequence + 1)),
            _ => null,
        };
        return random.Next(10) switch
        {
            0 => new OpenSession(new ClientId("c"), 1, TimeSpan.FromSeconds(1)),
            1 => replica.Delays is [var delay, ..] ? new EndDelay(delay.Token, delay.At) : values.Command(),
            _ when values.Command(typeof(SessionRequest)) is SessionRequest request => request with
            {
                Session = held is [var holder, ..] && body is Release ? holder.Owner.Session : replica.SomeSession(random),
                Secret = default,
                Sequence = sequence,
                Acknowledged = random.Next(8) == 0 ? request.Acknowledged : 0,
                Body = body ?? request.Body,
            },
            _ => throw new InvalidOperationException(),
        };
    }

    /// <summary>A replica, with the timers of a leader on the same node.</summary>
    private sealed class Replica
    {
        private readonly SessionTable _table = new(Chain.Beside(new LockTable(Limits)));
        private readonly SessionMonitor _sessions = new();
        private readonly DelayMonitor _delays = new();
        private readonly Effects _effects = new();
        private Fingerprint _log = Fingerprint.Empty;
        private TimeSpan _now = TimeSpan.FromDays(20_000);

        public static Replica Of(byte[] snapshot)
        {
            var replica = new Replica();
            replica._table.Read(new StateReader(snapshot));
            return replica;
        }

        public IReadOnlyList<LockDelay> Delays => [.. _table.Locks.Delays];

        public SessionId SomeSession(Random random) => _table.Sessions.Select(s => s.Session).ToList() is { Count: > 0 } open
            ? open[random.Next(open.Count)]
            : default;

        public IReadOnlyList<ClaimView> HoldersOf(string name) => [.. _table.Locks.HoldersOf(name)];

        public byte[] Written()
        {
            var writer = new StateWriter();
            _table.Write(writer);
            return writer.ToArray();
        }

        public List<IMessage> Apply(LogIndex index, Command command)
        {
            Assert.True(command.Size >= 0 && command.ToString().Length > 0);
            command.AddTo(ref _log);
            _table.Apply(index, command, _effects);
            foreach (var session in _table.Sessions.Select(s => s.Session).ToList())
                _table.Remind(session, [long.MinValue, 1, 2, long.MaxValue]);
            _table.Answer(_effects);
            _table.ClearEvents();
            var told = _effects.Items.Select(e => e.Message!).ToList();
            _effects.Clear();
            Count(index);
            return told;
        }

        private void Count(LogIndex index)
        {
            _now += TimeSpan.FromMilliseconds(300);
            var applied = new Applied(index, IsWhole: true, _table.Watched());
            _sessions.Observe(_now, applied);
            _delays.Observe(_now, applied);
            if (index.Value % 10 == 0)
            {
                _sessions.Elected(_now);
                _delays.Elected(_now);
            }

            _sessions.Expire(_now, _ => true);
            _sessions.ReportIdle(_now, TimeSpan.FromSeconds(5), (_, _) => true);
            _delays.End(_now, _ => true);
            foreach (var session in _table.WatchedSessions)
                _sessions.Hear(_now, session.View.Session, session.Secret);
            Assert.True(_table.Locks.Count + _table.Revoked <= Limits.Requests);
        }
    }
}
