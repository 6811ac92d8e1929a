using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.StateMachines;

/// <summary>What a log entry asks of a state machine. The numbers must never change.</summary>
internal enum StepKind
{
    Command = 0,
    SkippedCommand = 1,
    SessionEnd = 2,
    Check = 3,
    HeldCommand = 4,
}

/// <summary>One piece of work that the log has given to a state machine. Immutable.</summary>
/// <param name="Kind">What to do.</param>
/// <param name="Index">The log index. Several sessions may end at one index.</param>
/// <param name="Terms">The terms in effect.</param>
/// <param name="Request">The request of a command; for the end of a session, only its session counts.</param>
/// <param name="Command">The command; empty for other steps.</param>
internal sealed record Step(StepKind Kind, LogIndex Index, MachineTerms Terms, RequestId Request, Value Command)
{
    private const int Overhead = 128;

    public static Value NoCommand { get; } = new([]);

    /// <summary>How many bytes of memory it takes, approximately.</summary>
    public long Size => Overhead + Command.Length;
}

/// <summary>
/// The data of a state machine on one replica: a saved state, and the steps after it. So a snapshot never waits for the application's code,
/// and is complete even if that code is slow, broken or missing. Not thread-safe.
/// </summary>
internal sealed class MachineCopy(LogIndex index, MachineTerms terms, Rope? saved)
{
    private readonly List<Step> _steps = [];

    /// <summary>The index of the check at which <see cref="Saved"/> was saved. Every step has a higher one.</summary>
    public LogIndex Index { get; private set; } = index;

    /// <summary>The terms at <see cref="Index"/>.</summary>
    public MachineTerms Terms { get; private set; } = terms;

    /// <summary>The saved state; null for the initial one.</summary>
    public Rope? Saved { get; private set; } = saved;

    /// <summary>The steps, in the order of the log.</summary>
    public IReadOnlyList<Step> Steps => _steps;

    /// <summary>The size of the steps.</summary>
    public long Backlog { get; private set; }

    /// <summary>The index of the only step that is a <see cref="StepKind.HeldCommand"/>; null if there is none.</summary>
    public LogIndex? Held { get; private set; }

    /// <summary>Whether the state machine has never had a command.</summary>
    public bool IsUnused => Saved is null && _steps.TrueForAll(s => s.Kind == StepKind.Check);

    public static MachineCopy Read(StateReader reader)
    {
        var (index, terms) = (new LogIndex(reader.ReadNumber()), ReadTerms(reader));
        var copy = new MachineCopy(index, terms, reader.ReadNumber() == 0 ? null : (Rope)reader.ReadBytesToKeep());
        for (var count = reader.ReadCount(); count > 0; count--)
        {
            var (kind, at) = ((StepKind)reader.ReadInt(), new LogIndex(reader.ReadNumber()));
            Invariant.Require(Enum.IsDefined(kind), "a snapshot has a step of an unknown kind");
            if (kind == StepKind.Check)
                terms = ReadTerms(reader);
            copy.Add(new Step(kind, at, terms, new RequestId(new SessionId(reader.ReadNumber()), reader.ReadNumber()),
                new Value(reader.ReadBytes().Span)));
        }

        return copy;
    }

    public void Write(StateWriter writer)
    {
        writer.Write(Index.Value);
        Write(writer, Terms);
        writer.Write(Saved is null ? 0 : 1);
        if (Saved is { } bytes)
            writer.Share(bytes);
        writer.Write(_steps.Count);
        foreach (var step in _steps)
        {
            writer.Write((int)step.Kind);
            writer.Write(step.Index.Value);
            if (step.Kind == StepKind.Check)
                Write(writer, step.Terms);
            writer.Write(step.Request.Session.Value);
            writer.Write(step.Request.Sequence);
            writer.Share(step.Command.Bytes);
        }
    }

    public void Add(Step step)
    {
        Invariant.Require(step.Index >= (_steps is [.., var last] ? last.Index : Index), "the steps of a state machine are out of order");
        if (step.Kind == StepKind.HeldCommand)
        {
            Invariant.Require(Held is null, "a state machine has two held commands");
            Held = step.Index;
        }

        _steps.Add(step);
        Backlog += step.Size;
    }

    /// <summary>Lets a command count as failed.</summary>
    /// <returns>Its place among the steps; -1 if it is not there.</returns>
    public int Skip(LogIndex command)
    {
        Resume();
        return Change(command, StepKind.Command, StepKind.SkippedCommand);
    }

    /// <summary>Marks a command as held, in place of any other. Does nothing more if the command is not among the steps.</summary>
    public void Hold(LogIndex command)
    {
        Resume();
        if (Change(command, StepKind.Command, StepKind.HeldCommand) >= 0)
            Held = command;
    }

    /// <summary>Ends the hold, if there is one.</summary>
    public void Resume()
    {
        if (Held is { } command)
            Change(command, StepKind.HeldCommand, StepKind.Command);
        Held = null;
    }

    /// <summary>Replaces the steps up to a check by the state that was saved there.</summary>
    /// <returns>How many steps were dropped.</returns>
    public int Compact(LogIndex check, MachineTerms terms, Rope saved)
    {
        var dropped = _steps.TakeWhile(s => s.Index <= check).ToList();
        _steps.RemoveRange(0, dropped.Count);
        (Index, Terms, Saved, Backlog) = (check, terms, saved, Backlog - dropped.Sum(s => s.Size));
        if (Held <= check)
            Held = null;
        return dropped.Count;
    }

    private int Change(LogIndex command, StepKind from, StepKind to)
    {
        var place = _steps.FindIndex(s => s.Index == command && s.Kind == from);
        if (place >= 0)
            _steps[place] = _steps[place] with { Kind = to };
        return place;
    }

    private static MachineTerms ReadTerms(StateReader reader) => new(reader.ReadInt(), reader.ReadText(), reader.ReadNumber());

    private static void Write(StateWriter writer, MachineTerms terms)
    {
        writer.Write(terms.Version);
        writer.Write(terms.Locale);
        writer.Write(terms.Limit);
    }
}
