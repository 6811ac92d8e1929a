using Akka.Consensus.Core.Election;
using Akka.Consensus.Core.Leader;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Tests.Leader;

/// <summary>
/// The proposer of the first of three members. The test plays all other roles. One tick is a tenth of the election timeout.
/// </summary>
internal sealed class LeaderRoleOfThree
{
    public static readonly NodeId[] Members = [new("a"), new("b"), new("c")];

    public static readonly ClientId Client = new("client");

    /// <summary>The Unix time at which <see cref="Now"/> was zero.</summary>
    public static readonly TimeSpan Epoch = TimeSpan.FromSeconds(1_800_000_000);

    private readonly Effects _effects = new();

    public LeaderRoleOfThree(GroupSettings? limits = null, params ILeaderWatch[] further)
    {
        var quorum = Quorum.Majority(Members);
        var settings = limits ?? new GroupSettings();
        var proposer = new Proposer(Members[0], quorum, settings);
        Role = new LeaderRole(Members[0], quorum, settings, new BallotLeaderElection(Members[0], quorum, settings.ElectionTimeout),
            proposer, new ProposalDeduplicator(proposer), [new SessionMonitor(), new DelayMonitor(), .. further], new HandOver(settings),
                new ReadIndexQueue(settings))
        {
            WallClock = settings.HasSeats ? () => Epoch + Now : null,
        };
        Role.Recover(new ProposerCheckpoint(0, [.. Members.Select(m => new KnownJournal(m, default))]));
        Receive(RoleAddress.Acceptor(Members[0]), new VotingStatus(IsAdmitted: true));
    }

    public LeaderRole Role { get; }

    public Ballot Ballot => Role.Proposer.Ballot;

    public TimeSpan Now { get; private set; } = TimeSpan.FromSeconds(100);

    /// <summary>The others reply to heartbeats with the leader that they know and whether they are content with it.</summary>
    public void Hear(Ballot leader, bool isContent = true)
    {
        foreach (var other in Members[1..])
            Receive(RoleAddress.Proposer(other), new HeartbeatReply(other == leader.Node ? leader : Ballot.Zero, leader, isContent));
    }

    /// <summary>Advances time by some ticks, and runs an optional action before each.</summary>
    /// <returns>The effects of the last tick.</returns>
    public List<Effect> Tick(int ticks = 1, Action? meanwhile = null)
    {
        for (var i = 0; i < ticks; i++)
        {
            meanwhile?.Invoke();
            Now += TimeSpan.FromMilliseconds(100);
            Take();
            Role.Tick(Now, _effects);
        }

        return Take();
    }

    /// <summary>Pauses the process: time advances without ticks.</summary>
    public void StandStill(TimeSpan time) => Now += time;

    /// <summary>Gets the node elected, promised by all members and established on an empty log.</summary>
    public void Establish()
    {
        Elect();
        foreach (var member in Members)
            Accept(member, 0);
    }

    /// <summary>Gets the node elected and promised by all members.</summary>
    public void Elect()
    {
        Hear(Ballot.Zero, isContent: false);
        Tick();
        foreach (var member in Members)
            Receive(RoleAddress.Acceptor(member),
                new Promise(Ballot, Ballot.Zero, LogIndex.Zero, LogIndex.Zero, Fingerprint.Empty, default));
    }

    /// <summary>A member accepts entries up to an index and answers the latest quorum round.</summary>
    public List<Effect> Accept(NodeId member, long upTo) =>
        Receive(RoleAddress.Acceptor(member), new Accepted(Ballot, new LogIndex(upTo), Role.Proposer.Rounds.Begun, default, default));

    public List<Effect> Receive(RoleAddress from, IMessage message)
    {
        Role.Receive(Now, from, message, _effects);
        return Take();
    }

    public List<Effect> Leave()
    {
        Role.Leave(Now, _effects);
        return Take();
    }

    /// <summary>A client sends commands.</summary>
    public List<Effect> Ask(params Command[] commands) => Receive(RoleAddress.Client(Client), new ClientCommands(Client, commands));

    /// <summary>A client sends commands with an operator secret.</summary>
    public List<Effect> AskAs(ClientSecret operators, params Command[] commands) =>
        Receive(RoleAddress.Client(Client), new ClientCommands(Client, commands) { Operator = operators });

    /// <summary>A request of the client's session.</summary>
    public static SessionRequest Request(long sequence, long acknowledged = 0) =>
        new(new SessionId(5), sequence, acknowledged, new Acquire("x", Waits: true));

    private List<Effect> Take()
    {
        var effects = _effects.Items.ToList();
        _effects.Clear();
        return effects;
    }
}
