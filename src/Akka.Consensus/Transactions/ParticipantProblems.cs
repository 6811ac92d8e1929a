using System.Collections.Concurrent;
using Akka.Actor;

namespace Akka.Consensus.Transactions;

/// <summary>The problems of this process's participants. Each is logged once, because thousands of entities may share it.</summary>
internal sealed class ParticipantProblems(ActorSystem system) : IExtension
{
    private readonly ConcurrentDictionary<string, bool> _degrades = [];

    /// <summary>The problems that degrade the health check.</summary>
    public IEnumerable<string> Degrading => _degrades.Where(problem => problem.Value).Select(problem => problem.Key);

    public static ParticipantProblems Of(ActorSystem system) => system.WithExtension<ParticipantProblems, Provider>();

    public void Report(string problem, bool degrades)
    {
        if (_degrades.TryAdd(problem, degrades))
            system.ConsensusLog().Warning("{0}", problem);
    }

    public void Resolve(string problem) => _degrades.TryRemove(problem, out _);

    private sealed class Provider : ExtensionIdProvider<ParticipantProblems>
    {
        public override ParticipantProblems CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
