using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Backpressure;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Transactions.Requests;

/// <summary>Known bugs that make each waiting transaction cost messages.</summary>
internal static class SilenceMutants
{
    public static IReadOnlyList<Mutant> All { get; } =
    [
        New("each transaction repeats its own messages", new RequestCores { Others = new SeparateBackoffs() }),
        New("a client's repeats have no budget", new RequestCores { Others = new UnlimitedClient() }),
        New("routine inquiries have no budget", new RequestCores(), settings => settings with { RepeatsPerInterval = 1000 }),
        New("calls do not wait for an unresponsive participant", new RequestCores { NewAdmission = settings => new Trusting(settings) }),
    ];

    private static Mutant New(string bug, RequestCores cores, Func<CommitSettings, CommitSettings>? change = null) =>
        new(bug, request => new SilenceRun(request, cores, change).Run(request.Seed), Seeds: 5, SilenceRun.Oracle);

    private sealed class SeparateBackoffs : TransactionCores
    {
        public override CoordinatorRole NewCoordinators(NodeId self, TransactionsPlan plan, ulong seed) =>
            new(self, plan.NodeIds, plan.Settings, NewState(self, plan.Settings), seed) { ParticipantBackoff = new Wrong(plan.Settings) };

        private sealed class Wrong(CommitSettings settings) : ParticipantBackoff(settings)
        {
            public override void Repeat(TimeSpan now, Coordinator coordinator, string participant, Effects effects) =>
                coordinator.Repeat(participant, effects);
        }
    }

    private sealed class UnlimitedClient : TransactionCores
    {
        public override RequestClient NewRequests(ClientSettings settings) => new Wrong(settings);

        private sealed class Wrong(ClientSettings settings) : RequestClient(settings)
        {
            protected override bool MayRepeat(TimeSpan now) => true;
        }
    }

    private sealed class Trusting(CommitSettings settings) : Admission(settings)
    {
        public override void Suspect(TimeSpan now, string participant)
        {
        }
    }
}
