using Akka.Consensus.Actors;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Locks;
using Akka.Consensus.Simulation.Machines;

namespace Akka.Consensus.Simulation.Log;

/// <summary>Creates the cores of a run: the product's own, or, in a mutant, one that is known to be wrong.</summary>
internal class LogCores : VoterParts
{
    public static LogCores Correct { get; } = new();

    /// <summary>The chain and the map, without trouble.</summary>
    public static NodeMachines SoundMachines { get; } = new([.. Chain.Registered, MapRequests.Registered], new GroupSettings());

    /// <summary>Without the migration: a simulated log with a fixed format would look like one of the first release.</summary>
    public override Acceptor NewAcceptor(NodeId self, Quorum quorum, GroupSettings settings, long incarnation) =>
        new(self, settings, NewAcceptorState(self, quorum, incarnation));

    /// <summary>A run must not depend on the locale of the machine.</summary>
    public override MachineSupervisor NewSupervisor(NodeId self, GroupSettings settings) => new(self, settings, locale: "");

    /// <summary>Whether the API accepts this request from an application; otherwise the call throws.</summary>
    public virtual bool MayAsk(Request request) => request.IsBounded;

    public virtual Backoff NewBackoff(ClientSettings settings, ulong seed) => new(settings, seed);

    /// <summary>The terms that a client actually uses when it acquires a lock.</summary>
    public virtual AcquireTerms Kept(AcquireTerms terms) => terms;

    /// <summary>The level at which a client actually reads when this level is requested.</summary>
    public virtual Consistency Kept(Consistency consistency) => consistency;

    public virtual LockClient NewClient(ClientId self, ClientSecret secret, ClientSettings settings, Backoff backoff, long firstAttempt) =>
        new(self, secret, settings, backoff, firstAttempt);
}
