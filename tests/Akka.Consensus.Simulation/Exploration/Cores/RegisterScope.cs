using Akka.Consensus.Core;
using Akka.Consensus.Core.SinglePaxos;
using Akka.Consensus.Simulation.Exploration.Specs;
using Akka.Consensus.Simulation.Registers;

namespace Akka.Consensus.Simulation.Exploration.Cores;

/// <summary>
/// A small model of one register, with the production acceptors and proposers of single-decree Paxos. Each leader may be asked to propose
/// any value. Messages of ballots beyond the specification are lost. Reads, which need no ballot, are omitted.
/// </summary>
internal sealed class RegisterScope(PaxosSpec spec) : CoreScope(spec)
{
    /// <summary>The register.</summary>
    public static InstanceId Register { get; } = new("r");

    /// <summary>The cores. Rounds are reserved one at a time, so that few are lost.</summary>
    public RegisterCores Registers { get; init; } = new() { RoundsReserved = 1 };

    /// <summary>Proposers do not back off, because the model has no time.</summary>
    public RegisterLimits Limits { get; } = RegisterLimits.Standard with { MinBackoff = TimeSpan.Zero, MaxBackoff = TimeSpan.Zero };

    public override RoleAddress AddressOf(int role) => role < Members.Count
        ? new RoleAddress(Role.RegisterAcceptor, Members[role].Value)
        : new RoleAddress(Role.RegisterProposer, Members[role - Members.Count].Value);

    public override RoleStates StatesOf(int role, Packets packets) =>
        role < Members.Count ? new RegisterAcceptorStates(role, this, packets) : new RegisterProposerStates(role, this, packets);

    /// <summary>The number of a ballot. Every leader has one ballot per round. The number may exceed the specification's range.</summary>
    public int BallotNumber(Ballot ballot) => ((int)ballot.Round - 1) * Leaders + Members.ToList().IndexOf(ballot.Node);

    /// <summary>Whether a ballot is within the specification's range.</summary>
    public bool IsKnown(Ballot ballot) => BallotNumber(ballot) < Spec.Ballots;

    /// <summary>The value with a number.</summary>
    public static Value ValueOf(int number) => new([(byte)number]);

    /// <summary>The number of a value.</summary>
    public static int NumberOf(Value value) => value.Bytes.Span[0];
}
