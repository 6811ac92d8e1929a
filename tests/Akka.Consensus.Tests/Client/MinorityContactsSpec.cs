using Akka.Consensus.Client;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Xunit;
using NodeAddress = Akka.Actor.Address;
using RoleAddress = Akka.Consensus.Core.RoleAddress;

namespace Akka.Consensus.Tests.Client;

/// <summary>
/// A client outside a group of five nodes, two of which are cut off from the majority. Its requests soon reach one of the other three. Runs
/// in virtual time.
/// </summary>
/// <param name="firstContacts">The nodes that the client may contact first.</param>
public abstract class MinorityContactsSpec(int[] firstContacts)
{
    private static readonly NodeId[] Nodes = [.. Enumerable.Range(1, 5).Select(i => new NodeId($"node-{i}"))];
    private static readonly TimeSpan Run = TimeSpan.FromSeconds(20);

    /// <summary>How a minority node behaves.</summary>
    public enum Minority
    {
        /// <summary>It does not respond.</summary>
        IsSilent,

        /// <summary>It responds that it knows of no leader.</summary>
        KnowsNoLeader,
    }

    [Theory(DisplayName = "With any two nodes cut off, an acquire should reach the majority within 1 s, and grants be at most 3 s apart")]
    [InlineData(Minority.IsSilent, 0, true)]
    [InlineData(Minority.KnowsNoLeader, 0, true)]
    [InlineData(Minority.IsSilent, 5, true)]
    [InlineData(Minority.KnowsNoLeader, 5, true)]
    [InlineData(Minority.IsSilent, 5, false)]
    [InlineData(Minority.KnowsNoLeader, 0, false)]
    [InlineData(Minority.KnowsNoLeader, 5, false)]
    public void An_acquire_should_reach_the_majority_soon(Minority minority, int cutAfterSeconds, bool areQuestionsAnswered)
    {
        foreach (var (first, one, other, questions) in Cases())
        {
            var scene = new Scene(first, [Nodes[one], Nodes[other]], minority, questions, areQuestionsAnswered,
                TimeSpan.FromSeconds(cutAfterSeconds));

            scene.PlayUntil(Run);

            var what = $"{questions} questions, first contact {first}, {one} and {other} cut off";
            Assert.True(scene.LongestWay <= TimeSpan.FromSeconds(1), $"{what}: an acquire came to the majority after {scene.LongestWay}");
            Assert.True(scene.LongestGap <= TimeSpan.FromSeconds(3), $"{what}: no grant for {scene.LongestGap}");
        }
    }

    private IEnumerable<(int First, int One, int Other, int Questions)> Cases() =>
        from first in firstContacts
        from one in Enumerable.Range(0, 5)
        from other in Enumerable.Range(one + 1, 4 - one)
        from questions in Enumerable.Range(1, 5)
        select (first, one, other, questions);

    public sealed class FromTheFirstNode() : MinorityContactsSpec([0]);

    [Trait("Tier", "gate")]
    public sealed class FromTheOtherNodes() : MinorityContactsSpec([1, 2, 3, 4]);

    /// <summary>
    /// One client that repeatedly acquires a lock while it sends queries, and a group of which only the responses are simulated.
    /// </summary>
    private sealed class Scene
    {
        private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(5);
        private static readonly TimeSpan Way = TimeSpan.FromMilliseconds(10);
        private static readonly ClientSettings Settings = new();
        private static readonly ClientId Self = new("client");

        private readonly LockClient _client = new(Self, default, Settings, new Backoff(Settings, seed: 1));
        private readonly Effects _effects = new();
        private readonly PriorityQueue<Action, (TimeSpan At, long Number)> _onTheirWay = new();
        private readonly ContactPoints _contacts;
        private readonly HashSet<NodeId> _cut;
        private readonly Minority _minority;
        private readonly bool _areQuestionsAnswered;
        private readonly TimeSpan _cutAt;
        private TimeSpan _now;
        private TimeSpan _grantedAt;
        private TimeSpan? _askedAt;
        private long _number;

        public Scene(int first, HashSet<NodeId> cut, Minority minority, int questions, bool areQuestionsAnswered, TimeSpan cutAt)
        {
            (_cut, _minority, _areQuestionsAnswered, _cutAt) = (cut, minority, areQuestionsAnswered, cutAt);
            _contacts = new ContactPoints(Nodes.Select(At), Settings.RetryInterval, first);
            foreach (var node in _contacts.All.ToList())
                Find(node);
            Acquire();
            for (var i = 0; i < questions; i++)
                Ask();
        }

        /// <summary>The longest time from a call until its request reached the majority.</summary>
        public TimeSpan LongestWay { get; private set; }

        /// <summary>The longest time without a grant.</summary>
        public TimeSpan LongestGap { get; private set; }

        public void PlayUntil(TimeSpan end)
        {
            for (; _now < end; _now += Step)
            {
                while (_onTheirWay.TryPeek(out var arrive, out var at) && at.At <= _now)
                {
                    _onTheirWay.Dequeue();
                    arrive();
                }

                if (_now.Ticks % TimeSpan.FromMilliseconds(50).Ticks == 0)
                    _client.Tick(_now, _effects);
                if (_now.Ticks % TimeSpan.FromMilliseconds(200).Ticks == 0)
                    Seek();
                Execute();
            }

            RecordGrant(granted: _now);
        }

        private static NodeAddress At(NodeId node) => new("akka.tcp", "consensus", node.Value, 1);

        private static NodeId NodeAt(NodeAddress place) => new(place.Host!);

        private bool IsCut(NodeId node) => _now >= _cutAt && _cut.Contains(node);

        private void Acquire()
        {
            _askedAt = _now;
            _client.Acquire(_now, ++_number, new Acquire("x", Waits: true), default, _effects);
            _client.Flush(_now, _effects);
        }

        private void Ask()
        {
            _client.Ask(_now, new LockQuery(Self, ++_number, null, "", IsLinearizable: true), TimeSpan.FromSeconds(5), _effects);
            _client.Flush(_now, _effects);
        }

        private void RecordGrant(TimeSpan granted)
        {
            LongestGap = granted - _grantedAt > LongestGap ? granted - _grantedAt : LongestGap;
            _grantedAt = granted;
        }

        private void Execute()
        {
            for (var i = 0; i < _effects.Items.Count; i++)
            {
                var effect = _effects.Items[i];
                if (effect.Kind == EffectKind.Send)
                    Send(_contacts.Choose(_now, effect.To.Node == LockClient.AnyNode ? null : effect.To.Node), effect.Message!);
                else if (effect.Outcome is Acquired acquired)
                    Release(acquired);
                else if (effect.Outcome is ReleaseConfirmed or NotAcquired)
                    Acquire();
                else if (effect.Outcome is Answered or Unanswered)
                    Ask();
            }

            _effects.Clear();
        }

        private void Release(Acquired acquired)
        {
            RecordGrant(_now);
            _client.Release(_now, acquired.Operation, null, _effects);
            _client.Flush(_now, _effects);
        }

        private void Send(NodeAddress to, IMessage message) => Later(() =>
        {
            var node = NodeAt(to);
            if (!IsCut(node))
                Answer(node, message);
            else if (_minority == Minority.KnowsNoLeader)
                Tell(node, new Unavailable(null));
        });

        private void Answer(NodeId node, IMessage message)
        {
            switch (message)
            {
                case ClientCommands commands:
                    if (_askedAt is { } asked)
                        LongestWay = _now - asked > LongestWay ? _now - asked : LongestWay;
                    _askedAt = null;
                    foreach (var command in commands.Commands)
                        Tell(node, Apply(command));
                    break;
                case KeepAlive alive:
                    Tell(node, new KeepAliveAnswer(alive.Session, alive.Number));
                    break;
                case LockQuery query when _areQuestionsAnswered:
                    Tell(node, new LockQueryAnswer(query.Id, [], IsComplete: true));
                    break;
            }
        }

        private static IMessage Apply(Command command) => command switch
        {
            OpenSession open => new SessionOpened(new SessionId(open.Nonce), open.Nonce),
            SessionRequest { Body: Core.Locks.Acquire } request => Said(request, new Granted(new FencingToken(request.Sequence))),
            SessionRequest request => Said(request, new Released()),
            CloseSession close => new SessionEnded(close.Session),
            _ => throw new InvalidOperationException($"{command}"),
        };

        private static SessionAnswers Said(SessionRequest request, Answer answer) =>
            new([new SessionAnswer(request.Session, request.Sequence, answer)]);

        private void Tell(NodeId from, IMessage message) => Later(() =>
        {
            _contacts.Hear(At(from));
            if (message is Unavailable)
                _contacts.MarkLeaderless(_now, At(from));
            _client.Receive(_now, RoleAddress.Proposer(from), message, _effects);
            _client.Flush(_now, _effects);
        });

        /// <summary>
        /// Mimics the process's background search for voters: it probes all while none responds, and the silent ones periodically.
        /// </summary>
        private void Seek()
        {
            foreach (var node in _contacts.IsAnyReachable(_now) ? _contacts.Try(_now) : [.. _contacts.All])
                Find(node);
        }

        private void Find(NodeAddress place) => Later(() =>
        {
            if (!IsCut(NodeAt(place)) || _minority == Minority.KnowsNoLeader)
            {
                Later(() =>
                {
                    _contacts.Hear(place);
                    _contacts.Learn(Nodes.Select(n => KeyValuePair.Create(n, At(n))));
                });
            }
        });

        private void Later(Action arrive) => _onTheirWay.Enqueue(arrive, (_now + Way, ++_number));
    }
}
