using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.SinglePaxos;
using Accept = Akka.Consensus.Core.SinglePaxos.Accept;
using Accepted = Akka.Consensus.Core.SinglePaxos.Accepted;
using Chosen = Akka.Consensus.Core.SinglePaxos.Chosen;
using Prepare = Akka.Consensus.Core.SinglePaxos.Prepare;
using Proposer = Akka.Consensus.Core.SinglePaxos.Proposer;
using RoundsReserved = Akka.Consensus.Core.SinglePaxos.RoundsReserved;

namespace Akka.Consensus.Simulation.Exploration.Cores;

/// <summary>
/// The states of a register's proposer. While it is idle it may be asked to propose any value, if its next ballot is in the specification.
/// A prepare maps to a 1a, and an accept to a 2a. Messages to its learner are checked, but the model has no learner.
/// </summary>
internal sealed class RegisterProposerStates : CoreStates<Proposer>
{
    private const string NoNotes = "";

    private readonly RegisterScope _scope;

    private sealed record Request(int Value)
    {
        public override string ToString() => $"is told to propose v{Value + 1}";
    }

    /// <summary>The states of a proposer with an empty journal.</summary>
    public RegisterProposerStates(int role, RegisterScope scope, Packets packets)
        : base(role, scope, packets)
    {
        _scope = scope;
        FindFirst([]);
    }

    private NodeId Self => Scope.Members[Role - Scope.Members.Count];

    private RoleAddress Learner => new(Core.Role.RegisterLearner, Self.Value);

    protected override Proposer Create() => _scope.Registers.NewProposer(Self, Scope.Quorum, _scope.Limits, seed: 1);

    protected override void Recover(Proposer core, IEvent stored) => core.Recover(stored);

    protected override void Start(Proposer core, Effects effects)
    {
        core.Start(TimeSpan.Zero, effects);
        core.Receive(TimeSpan.Zero, RoleAddress.Acceptor(Self), new VotingStatus(IsAdmitted: true), effects);
    }

    protected override void Tell(Proposer core, object what, Effects effects)
    {
        if (what is Packet packet)
            core.Receive(TimeSpan.Zero, Scope.AddressOf(packet.From), packet.Message, effects);
        else
            core.Receive(TimeSpan.Zero, Learner, new Propose(RegisterScope.Register, RegisterScope.ValueOf(((Request)what).Value)),
                effects);
    }

    protected override IEnumerable<object> Chances(Proposer core, RoleState state)
    {
        var rows = state.Journal.Concat(state.Waiting.OfType<Row>()).Select(r => ((RoundsReserved)r.Event).Round);
        var next = new Ballot(rows.DefaultIfEmpty().Max() + 1, Self);
        return core.Attempts.Count == 0 && _scope.IsKnown(next) ? Scope.Proposable.Select(v => new Request(v.Number)) : [];
    }

    protected override bool MayCome(Proposer core, Packet packet) =>
        packet.Message is not Accepted accepted || _scope.BallotNumber(accepted.Ballot) < Scope.CountedBallots;

    protected override object NotesAfterStart(object? stored, object? notes) => NoNotes;

    protected override Packet? Write(Proposer core, RoleAddress to, IMessage message, object notes)
    {
        switch (message)
        {
            case Prepare prepare when _scope.IsKnown(prepare.Ballot):
                return PacketTo(to, message, Scope.Spec.Messages.Prepare(_scope.BallotNumber(prepare.Ballot)));
            case Accept accept when _scope.IsKnown(accept.Ballot):
                var value = RegisterScope.NumberOf(accept.Proposals[0].Value);
                return PacketTo(to, message, Scope.Spec.Messages.Propose(_scope.BallotNumber(accept.Ballot), value));
            case Chosen chosen when to == Learner:
                return new Packet(Role, To: 0, message) { CallsChosen = RegisterScope.NumberOf(chosen.Values[0].Value) };
            default:
                return null;
        }
    }

    protected override string? Refute(Proposer restored, Packet packet)
    {
        if (packet.Message is not Prepare prepare)
            return null;
        var effects = new Effects();
        Tell(restored, new Request(0), effects);
        var next = effects.Items.Select(e => e.Message).OfType<Prepare>().First().Ballot;
        return next <= prepare.Ballot ? $"P8: {packet} leaves; if it started now, it would use {next}" : null;
    }

    private Packet PacketTo(RoleAddress to, IMessage message, int tells) =>
        new(Role, Scope.NumberOf(to)!.Value, message) { Tells = default(NumberSet).With(tells) };
}
