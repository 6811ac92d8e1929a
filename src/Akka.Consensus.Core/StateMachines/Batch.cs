using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.StateMachines;

/// <summary>A query that waits in a lane.</summary>
/// <param name="Query">The query.</param>
/// <param name="At">It is answered after the steps up to this index, and before any later one.</param>
/// <param name="Terms">The terms at that index.</param>
internal sealed record LaneQuery(StateMachineQuery Query, LogIndex At, MachineTerms Terms);

/// <summary>A state that is captured and not yet saved.</summary>
/// <param name="Index">The index of its check.</param>
/// <param name="Terms">The terms there.</param>
/// <param name="Save">Saves it, or throws a <see cref="NotSavedException"/>.</param>
internal sealed record FrozenState(LogIndex Index, MachineTerms Terms, Func<SavedState> Save);

/// <summary>
/// The calls of a state machine that one job makes, and their results. Its lane fills it, gives it to the job, and does not touch it before
/// it comes back.
/// </summary>
/// <param name="name">The name of the state machine.</param>
/// <param name="runner">The instance to call.</param>
/// <param name="room">How many bytes a saved state may have at all.</param>
internal sealed class Batch(string name, MachineRunner runner, long room) : IMessage
{
    private readonly List<Action> _calls = [];
    private long _current;

    public string Name => name;

    public MachineRunner Runner => runner;

    /// <inheritdoc cref="CallContext.EnrolledAt"/>
    public LogIndex? EnrolledAt { get; init; }

    /// <summary>The number of calls.</summary>
    public int Count => _calls.Count;

    /// <summary>How many steps were done.</summary>
    public int StepsDone { get; private set; }

    /// <summary>Whether it only applies commands and answers queries. Otherwise its time says nothing about theirs.</summary>
    public bool IsTypical { get; private set; } = true;

    /// <summary>The log index of its last command; zero if it has none.</summary>
    public LogIndex LastCommand { get; private set; }

    /// <summary>The log index of the command in the last call that has begun; zero for any other call. Thread-safe.</summary>
    public LogIndex Current => new(Volatile.Read(ref _current));

    public List<(RequestId Request, Answer Result)> Results { get; } = [];

    public List<(LaneQuery Query, Answer Answer, Query? Next)> Answers { get; } = [];

    /// <summary>The state at its last check; null if it had none.</summary>
    public FrozenState? Frozen { get; private set; }

    /// <summary>What ended the batch early; null if nothing did.</summary>
    public Exception? Failure { get; private set; }

    public void AddStart(MachineTerms terms, Rope? saved)
    {
        IsTypical = false;
        _calls.Add(() => runner.Start(terms, saved?.Join()));
    }

    public void AddFreeze(LogIndex check, MachineTerms terms)
    {
        IsTypical = false;
        _calls.Add(() => Frozen = new FrozenState(check, terms, runner.Freeze(terms, room)));
    }

    public void Add(LaneQuery query) => _calls.Add(() =>
    {
        Volatile.Write(ref _current, 0);
        var answer = runner.Query(query.Terms, query.Query.Question);
        Answers.Add((query, answer, runner.FindNext(query.Query, answer)));
    });

    /// <summary>Adds a step. A check does nothing by itself: see <see cref="AddFreeze"/>.</summary>
    public void Add(Step step, bool isSkipped)
    {
        Invariant.Require(step.Kind != StepKind.HeldCommand, "a held command is given to a job");
        if (step.Kind == StepKind.Command)
            LastCommand = step.Index;
        _calls.Add(() =>
        {
            Volatile.Write(ref _current, step.Kind == StepKind.Command ? step.Index.Value : 0);
            if (step.Kind == StepKind.SessionEnd)
                runner.SessionEnded(step.Terms, step.Request.Session);
            else if (step.Kind == StepKind.Command && !isSkipped)
                Results.Add((step.Request, runner.Apply(ContextOf(step), step.Command)));
            else if (step.Kind != StepKind.Check)
                Results.Add((step.Request, new CommandFailed()));
            StepsDone++;
        });
    }

    /// <summary>The job.</summary>
    public IMessage Run()
    {
        try
        {
            foreach (var call in _calls)
                call();
        }
        catch (Exception failure)
        {
            Failure = failure;
        }

        return this;
    }

    private CallContext ContextOf(Step command) => new(command.Terms, command.Index, command.Request.Session) { EnrolledAt = EnrolledAt };
}
