using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.Election;
using Akka.Consensus.Core.Leader;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Xunit;

namespace Akka.Consensus.Core.Tests.Members;

/// <summary>The proposer and the acceptor of the first seat. No time passes, and neither gets a tick.</summary>
public sealed class FounderStartSpec
{
    private static readonly NodeId Self = new("a");
    private static readonly GroupSettings Settings = new() { HasSeats = true };

    private readonly List<(Role Role, IEvent Event)> _rows = [];

    [Fact]
    public void The_founder_and_its_successor_should_lead_without_waiting_for_a_tick()
    {
        var founder = Start();
        var successor = Start();

        Assert.Equal((true, true), (founder.IsEstablished, successor.IsEstablished));
        Assert.True(successor.Ballot > founder.Ballot);
    }

    private Proposer Start()
    {
        var (proposer, timeout) = (new Proposer(Self, Quorum.None, Settings), Settings.ElectionTimeout);
        var leader = new LeaderRole(Self, Quorum.None, Settings, new BallotLeaderElection(Self, Quorum.None, timeout), proposer,
            new ProposalDeduplicator(proposer), [], new HandOver(Settings), new ReadIndexQueue(Settings));
        var roles = new SortedDictionary<Role, IRole>
        {
            [Role.Acceptor] = new Acceptor(Self, Quorum.None, Settings, incarnation: 7),
            [Role.Proposer] = new AdministeredLeader(Self, Settings, leader, new Reconfigurer(Self, leader, Settings))
            {
                Roster = new Roster(Self, new SeatBootstrap(Self, voters: 3, timeout, isFounder: true), timeout),
            },
        };
        _rows.ForEach(row => roles[row.Role].Recover(row.Event));

        var packets = new Queue<(Role From, Effect Effect)>();
        foreach (var (role, core) in roles)
            Step(role, effects => core.Start(TimeSpan.Zero, effects));
        while (packets.TryDequeue(out var packet))
        {
            var (from, to) = (new RoleAddress(packet.From, Self.Value), packet.Effect.To.Role);
            Step(to, effects => roles[to].Receive(TimeSpan.Zero, from, packet.Effect.Message!, effects));
        }

        return proposer;

        void Step(Role role, Action<Effects> call)
        {
            var effects = new Effects();
            call(effects);
            foreach (var effect in effects.Items)
            {
                if (effect.Event is { } row)
                    _rows.Add((role, row));
                else if (effect.To.Node == Self && roles.ContainsKey(effect.To.Role))
                    packets.Enqueue((role, effect));
            }
        }
    }
}
