using System.Collections.Immutable;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Transactions.Requests;

/// <summary>The application at one participant: keys that remember their writers.</summary>
internal abstract class Resource(RoleHost host, Prng random) : Observer
{
    public RoleHost Host => host;

    /// <summary>The committed writes, in order.</summary>
    public abstract IReadOnlyList<(string Key, TransactionId Writer)> Writes { get; }

    protected Prng Random => random;

    protected World World => host.Node.World;

    public sealed override void Recovered(RoleHost role)
    {
        if (role == host)
            Recover(role.Participant!);
    }

    public override void OnOutcome(RoleHost role, IOutcome outcome)
    {
        if (role == host && outcome is FinishBranch finish)
            Finish(finish.Transaction.Id, finish.Decision);
    }

    public virtual ParticipantCheckpoint CheckpointOf(ParticipantRole core) => core.CreateCheckpoint();

    protected abstract void Recover(ParticipantRole core);

    protected abstract void Finish(TransactionId id, Decision decision);
}

/// <summary>The state of a resource: its writes, in order.</summary>
internal sealed record WriteHistory(ImmutableArray<(string Key, TransactionId Writer)> Items)
{
    public Operation Read(TransactionId id, Access access) =>
        Access.Result(id, access.Keys.Select(key => Items.Count(write => write.Key == key)));

    public WriteHistory Write(TransactionId id, Access access) => new(Items.AddRange(access.Written.Select(key => (key, id))));
}
