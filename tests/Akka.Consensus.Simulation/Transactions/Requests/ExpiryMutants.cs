using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Entities;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Transactions.Requests;

/// <summary>Known bugs in the expiry of what an entity remembers.</summary>
internal static class ExpiryMutants
{
    private static readonly string Shrinks = Liveness.Rule(ExpiryOracles.Shrinks);

    public static IReadOnlyList<Mutant> All { get; } =
    [
        New("outcomes never expire", Shrinks,
            (name, settings) => new ParticipantRole(name, settings with { MinOutcomes = int.MaxValue }, isOneJournal: true)),
        New("an idle entity keeps its history", Shrinks, (name, settings) => new Unreminded(name, settings)),
        New("an expired transaction counts as new", ExpiryOracles.NeverApplied, (name, settings) => new Guessing(name, settings)),
        New("a late transaction is not sealed", ExpiryOracles.NeverApplied, (name, settings) => new Unsealed(name, settings)),
    ];

    private static Mutant New(string bug, string oracle, Func<string, CommitSettings, ParticipantRole> entity)
    {
        var cores = new RequestCores
        {
            NewParticipant = (name, settings, isEntity) => isEntity ? entity(name, settings) : new ParticipantRole(name, settings, false),
        };
        return new(bug, request => new RequestsRun(request, cores).Run(request.Seed), Seeds: 500, oracle);
    }

    private sealed class Unreminded(string name, CommitSettings settings) : ParticipantRole(name, settings, isOneJournal: true)
    {
        public override void Receive(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
        {
            if (message is not ExpiryDue)
                base.Receive(now, from, message, effects);
        }
    }

    private sealed class Guessing(string name, CommitSettings settings) : ParticipantRole(name, settings, isOneJournal: true)
    {
        protected override bool MayHaveForgotten(Transaction transaction) => false;
    }

    private sealed class Unsealed(string name, CommitSettings settings) : ParticipantRole(name, settings, isOneJournal: true)
    {
        protected override void Store(IEvent change, Effects effects)
        {
            if (change is not Refused { Reason: Expiry.SealReason })
                base.Store(change, effects);
        }
    }
}
