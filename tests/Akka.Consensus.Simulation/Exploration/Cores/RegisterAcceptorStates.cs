using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.SinglePaxos;
using Akka.Consensus.Simulation.Exploration.Specs;
using Accepted = Akka.Consensus.Core.SinglePaxos.Accepted;
using Acceptor = Akka.Consensus.Core.SinglePaxos.Acceptor;
using Promise = Akka.Consensus.Core.SinglePaxos.Promise;

namespace Akka.Consensus.Simulation.Exploration.Cores;

/// <summary>
/// The states of a register's acceptor. A promise maps to a 1b, and an answer to an accept maps to a 2b. A promise also reports the
/// preceding vote. If that vote was cast in the promised ballot, the promise maps only to the vote.
/// </summary>
internal sealed class RegisterAcceptorStates : CoreStates<Acceptor>
{
    private const string NoNotes = "";

    private readonly RegisterScope _scope;

    /// <summary>The states of an acceptor with an empty journal.</summary>
    public RegisterAcceptorStates(int role, RegisterScope scope, Packets packets)
        : base(role, scope, packets)
    {
        _scope = scope;
        FindFirst([]);
    }

    private NodeId Self => Scope.Members[Role];

    protected override Acceptor Create() => _scope.Registers.NewAcceptor(Self);

    protected override void Recover(Acceptor core, IEvent stored) => core.Recover(stored);

    protected override void Start(Acceptor core, Effects effects)
    {
        core.Start(TimeSpan.Zero, effects);
        core.Receive(TimeSpan.Zero, RoleAddress.Acceptor(Self), new VotingStatus(IsAdmitted: true), effects);
    }

    protected override void Tell(Acceptor core, object what, Effects effects)
    {
        var packet = (Packet)what;
        core.Receive(TimeSpan.Zero, Scope.AddressOf(packet.From), packet.Message, effects);
    }

    protected override IEnumerable<object> Chances(Acceptor core, RoleState state) => [];

    protected override object NotesAfterStart(object? stored, object? notes) => NoNotes;

    protected override Packet? Write(Acceptor core, RoleAddress to, IMessage message, object notes)
    {
        if (Scope.NumberOf(to) is not { } receiver)
            return null;
        var packet = new Packet(Role, receiver, message);
        return message switch
        {
            Promise promise => packet with { Tells = Told(promise.Ballot, promise.Instances[0].Accepted) },
            Accepted => packet with { Tells = Told(core.State.AcceptedIn(RegisterScope.Register)!.Value) },
            _ => packet,
        };
    }

    protected override string? Refute(Acceptor restored, Packet packet)
    {
        var (ballot, told) = packet.Message switch
        {
            Promise promise => (promise.Ballot, promise.Instances[0].Accepted?.Ballot ?? Ballot.Zero),
            Accepted accepted => (accepted.Ballot, accepted.Ballot),
            _ => (Ballot.Zero, Ballot.Zero),
        };
        var promised = restored.State.PromisedIn(RegisterScope.Register);
        var voted = restored.State.AcceptedIn(RegisterScope.Register)?.Ballot ?? Ballot.Zero;
        return promised < ballot || voted < told ? $"P8: {packet} leaves; the disk says: promised {promised}, accepted {voted}" : null;
    }

    private NumberSet Told(Ballot ballot, Vote? accepted)
    {
        var number = _scope.BallotNumber(ballot);
        if (accepted is not { } vote)
            return default(NumberSet).With(Scope.Spec.Messages.Promise(Role, number, PaxosMessage.None, PaxosMessage.None));
        return vote.Ballot == ballot
            ? Told(vote)
            : Told(vote).With(Scope.Spec.Messages.Promise(Role, number, _scope.BallotNumber(vote.Ballot),
            RegisterScope.NumberOf(vote.Value)));
    }

    private NumberSet Told(Vote vote) =>
        default(NumberSet).With(Scope.Spec.Messages.Vote(Role, _scope.BallotNumber(vote.Ballot), RegisterScope.NumberOf(vote.Value)));
}
