using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Backpressure;
using Akka.Consensus.Core.AtomicCommit.Entities;
using Akka.Consensus.Core.AtomicCommit.Requests;

namespace Akka.Consensus.Simulation.Transactions.Requests;

/// <summary>Creates the cores of a run of requests: the product's own, or in a mutant one with a known bug.</summary>
internal sealed class RequestCores
{
    public Func<ParticipantRole, IEntityCode<WriteHistory>, EntityCore<WriteHistory>> NewEntity { get; init; } =
        (role, code) => new EntityCore<WriteHistory>(role, code, new([]));

    public Func<EntityCore<WriteHistory>, TimeSpan, MessageGate<WriteHistory>> NewGate { get; init; } =
        (entity, timeout) => new MessageGate<WriteHistory>(entity, timeout);

    public Func<string, CommitSettings, bool, ParticipantRole> NewParticipant { get; init; } =
        (name, settings, isOneJournal) => new ParticipantRole(name, settings, isOneJournal);

    public Func<RequestTag, TimeSpan, CommitSettings, Execution> NewExecution { get; init; } =
        (request, deadline, settings) => new Execution(request, deadline, settings);

    public Func<CommitSettings, Admission> NewAdmission { get; init; } = settings => new Admission(settings);

    /// <summary>The voters' cores, and the callers' clients.</summary>
    public TransactionCores Others { get; init; } = TransactionCores.Correct;
}
