using System.Collections.Concurrent;
using Akka.Actor;

namespace Akka.Consensus.Transactions.Runtime;

/// <summary>The problems of this process's set-up. Each is logged once, because thousands of entities may share it.</summary>
internal sealed class ParticipantProblems(ActorSystem system) : IExtension
{
    /// <summary>Members report problems as texts, so these words are part of the protocol.</summary>
    public const string InMemoryJournal = "Participants of transactions store their votes in the in-memory journal";

    private readonly ConcurrentDictionary<string, bool> _degrades = [];

    /// <summary>The problems that degrade the health check, with the <see cref="ParticipantConditions"/> that do.</summary>
    public IEnumerable<string> Degrading => _degrades.Where(problem => problem.Value).Select(problem => problem.Key)
        .Concat(ParticipantConditions.Of(system).Problems).Append(Memory.Problem).OfType<string>().OrderBy(IsNotice);

    public IdMemory Memory { private get; init; } = IdMemory.OfProcess;

    /// <summary>Whether a problem is usual in development, so that the group's status only warns of it.</summary>
    public static bool IsNotice(string problem) => problem.Contains(InMemoryJournal, StringComparison.Ordinal);

    public static ParticipantProblems Of(ActorSystem system) => SystemExtension<ParticipantProblems>.Of(system, s => new(s));

    public void Report(string problem, bool degrades)
    {
        if (_degrades.TryAdd(problem, degrades))
            system.ConsensusLog().Warning("{0}", problem);
        else if (degrades)
            _degrades[problem] = true;
    }

    public void Resolve(string problem) => _degrades.TryRemove(problem, out _);
}
