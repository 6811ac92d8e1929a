using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Internals;

namespace Akka.Consensus.Transactions.Runtime;

/// <summary>The problems of this process's participants. Each is logged once, because thousands of entities may share it.</summary>
internal sealed class ParticipantProblems(ActorSystem system) : IExtension
{
    /// <summary>Members report problems as texts, so these words are part of the protocol.</summary>
    public const string InMemoryJournal = "Participants of transactions store their votes in the in-memory journal";

    private const int MaxEntities = 1000;
    private const int MaxListed = 3;
    private const int MaxLength = 800;

    private readonly ConcurrentDictionary<string, bool> _degrades = [];
    private readonly List<(string Id, IActorRef Reporter, string Problem, Func<bool> IsOver)> _entities = [];
    private readonly Lock _gate = new();

    /// <summary>The problems that degrade the health check.</summary>
    public IEnumerable<string> Degrading => _degrades.Where(problem => problem.Value).Select(problem => problem.Key).Concat(OfEntities())
        .Append(Memory.Problem).OfType<string>().OrderBy(IsNotice);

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

    /// <summary>Records the problem of one participant, which logs it by itself. Only the latest participants are kept.</summary>
    public void ReportEntity(string persistenceId, IActorRef reporter, string problem, Func<bool> isOver)
    {
        lock (_gate)
        {
            ResolveOwn(persistenceId, reporter);
            _entities.Add((persistenceId, reporter, PlainText.Shorten(problem, MaxLength), isOver));
            if (_entities.Count > MaxEntities)
                _entities.RemoveAt(0);
        }
    }

    public void ResolveEntity(string persistenceId)
    {
        lock (_gate)
            _entities.RemoveAll(report => report.Id == persistenceId);
    }

    /// <summary>Ends the report of an actor or of its predecessor. Another running actor with that id still has its problem.</summary>
    public void ResolveOwn(string persistenceId, IActorRef actor)
    {
        lock (_gate)
            _entities.RemoveAll(report => report.Id == persistenceId && (report.Reporter.Equals(actor) || report.Reporter.HasStopped()));
    }

    private List<string> OfEntities()
    {
        lock (_gate)
        {
            _entities.RemoveAll(report => report.IsOver());
            var problems = _entities.DistinctBy(report => report.Id).Select(report => report.Problem).ToList();
            var listed = problems.Take(MaxListed).ToList();
            if (problems.Count > MaxListed)
                listed.Add($"At least {problems.Count} participants have problems with their recovery. The log names them.");
            return listed;
        }
    }
}
