using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.StateMachines;

/// <summary>
/// Runs the state machines of the application beside a built-in one. They share its log and its sessions. Deterministic. Not thread-safe.
/// </summary>
/// <remarks>
/// If a command throws an exception, its client gets an error, the same from every replica: a deterministic state machine throws on all
/// replicas or on none. But a lack of memory, or of a library, may concern one process only: see <see cref="ProcessFailure"/>. Then the
/// replica stops, and restarts from its snapshot. If a command has that effect on every voter, an operator has all of them skip it.
/// A replica that lacks an installed state machine that is in use applies nothing more: see <see cref="CannotApplyException"/>.
/// </remarks>
/// <param name="inner">The state machine for all other requests.</param>
/// <param name="registered">The state machines that this node can run.</param>
/// <param name="report">Called with the name of a state machine and the exception that it threw.</param>
/// <param name="skipped">The log indexes of commands that count as failed on every replica; null for none.</param>
internal sealed class StateMachineTable(IRequestStateMachine inner, IReadOnlyList<RegisteredStateMachine> registered,
    Action<string, Exception> report, IReadOnlySet<LogIndex>? skipped = null) : IRequestStateMachine
{
    private readonly SortedDictionary<string, Installed> _installed = new(StringComparer.Ordinal);
    private readonly List<IWatched> _changes = [];

    private sealed class Installed(string kind)
    {
        public string Kind { get; } = kind;

        /// <summary>Null until the first command. A state machine that was never used need not be registered.</summary>
        public IApplicationStateMachine? Running { get; set; }
    }

    // Kinds of answers in a snapshot. Those of the inner state machine are not negative.
    private const int Result = -1;
    private const int Failed = -2;
    private const int Unknown = -3;

    /// <summary>The state machine for all other requests.</summary>
    public IRequestStateMachine Inner => inner;

    /// <inheritdoc/>
    public SessionLimits Limits => inner.Limits;

    /// <inheritdoc/>
    public SessionUsage Usage => inner.Usage;

    /// <inheritdoc/>
    public QueryLimits Queries => inner.Queries;

    /// <inheritdoc/>
    public TimeSpan Now
    {
        set => inner.Now = value;
    }

    /// <inheritdoc/>
    public Answer Apply(LogIndex index, RequestId id, Request request) =>
        request is ApplyCommand apply ? Apply(index, apply) : inner.Apply(index, id, request);

    /// <inheritdoc/>
    public void Apply(LogIndex index, Command command)
    {
        if (command is not InstallStateMachine install)
            inner.Apply(index, command);
        else if (_installed.TryAdd(install.Name, new Installed(install.Kind)))
            _changes.Add(new InstalledStateMachine(install.Name));
    }

    /// <inheritdoc/>
    public void Opened(LogIndex index, SessionView session) => inner.Opened(index, session);

    /// <inheritdoc/>
    public void Ended(LogIndex index, SessionView session, SessionEnd how, string? by) => inner.Ended(index, session, how, by);

    /// <inheritdoc/>
    public IReadOnlyList<Notice> TakeNotices() => inner.TakeNotices();

    /// <inheritdoc/>
    public IEnumerable<Notice> Remind(SessionId session, IReadOnlyList<long> waiting) => inner.Remind(session, waiting);

    /// <inheritdoc/>
    public int CountOf(SessionId session) => inner.CountOf(session);

    /// <inheritdoc/>
    public ReplicaAnswer Answer(TimeSpan now, LogIndex applied, Query query) =>
        query is StateMachineQuery asked ? new StateMachineQueryAnswer(asked.Id, Answer(asked)) : inner.Answer(now, applied, query);

    /// <inheritdoc/>
    public IEnumerable<IWatched> Watched() => inner.Watched().Concat(_installed.Keys.Select(n => new InstalledStateMachine(n)));

    /// <inheritdoc/>
    public IEnumerable<IWatched> TakeChanges()
    {
        IReadOnlyList<IWatched> changes = [.. inner.TakeChanges(), .. _changes];
        _changes.Clear();
        return changes;
    }

    /// <inheritdoc/>
    public void Write(StateWriter writer, Answer answer)
    {
        switch (answer)
        {
            case CommandResult { Result: var result }:
                writer.Write(Result);
                writer.Write(result.Bytes.Span);
                break;
            case CommandFailed:
                writer.Write(Failed);
                break;
            case NoSuchStateMachine:
                writer.Write(Unknown);
                break;
            default:
                inner.Write(writer, answer);
                break;
        }
    }

    /// <inheritdoc/>
    public Answer ReadAnswer(StateReader reader)
    {
        if (reader.PeekNumber() >= 0)
            return inner.ReadAnswer(reader);
        return reader.ReadNumber() switch
        {
            Result => new CommandResult(new Value(reader.ReadBytes().Span)),
            Failed => new CommandFailed(),
            Unknown => new NoSuchStateMachine(),
            var kind => throw new InvariantException($"a snapshot has an answer of the unknown kind {kind}"),
        };
    }

    /// <inheritdoc/>
    /// <remarks>If no state machine of the application is installed, the format is the same as without this class.</remarks>
    public void Write(StateWriter writer)
    {
        inner.Write(writer);
        if (_installed.Count == 0)
            return;
        writer.Write(_installed.Count);
        var room = StateMachineLimits.MaxSavedBytes;
        foreach (var (name, installed) in _installed)
        {
            writer.Write(name);
            writer.Write(installed.Kind);
            writer.Write(installed.Running is null ? 0 : 1);
            if (installed.Running is { } running)
                writer.Write(Save(name, running, ref room).Span);
        }
    }

    /// <inheritdoc/>
    public void Forget()
    {
        inner.Forget();
        _installed.Clear();
        _changes.Clear();
    }

    /// <inheritdoc/>
    public void Read(LogIndex index, StateReader reader)
    {
        inner.Read(index, reader);
        for (var count = reader.IsAtEnd ? 0 : reader.ReadCount(); count > 0; count--)
        {
            var name = reader.ReadText();
            var installed = new Installed(reader.ReadText());
            _installed.Add(name, installed);
            if (reader.ReadNumber() == 0)
                continue;
            installed.Running = Create(name, installed.Kind);
            Restore(name, installed.Running, reader.ReadBytes());
        }
    }

    private Answer Apply(LogIndex index, ApplyCommand apply)
    {
        if (!_installed.TryGetValue(apply.StateMachine, out var installed))
            return new NoSuchStateMachine();
        var running = installed.Running ??= Create(apply.StateMachine, installed.Kind);
        if (skipped?.Contains(index) == true)
            return new CommandFailed();
        try
        {
            return Try(apply.StateMachine, () => running.Apply(apply.Command.Bytes), mustAgree: true);
        }
        catch (Exception failure) when (ProcessFailure.Is(failure))
        {
            throw new ProcessFailure(index, apply.StateMachine, failure);
        }
    }

    private Answer Answer(StateMachineQuery asked)
    {
        if (!_installed.TryGetValue(asked.StateMachine, out var installed) || Find(asked.StateMachine, installed.Kind) is not { } known)
            return new NoSuchStateMachine();
        return Try(asked.StateMachine, () => (installed.Running ?? known.Create()).Query(asked.Question.Bytes), mustAgree: false);
    }

    private Answer Try(string name, Func<ReadOnlyMemory<byte>> ask, bool mustAgree)
    {
        try
        {
            var answer = ask();
            if (answer.Length <= StateMachineLimits.MaxBytes)
                return new CommandResult(new Value(answer.Span));
            report(name, new InvalidOperationException(
                $"it answered {answer.Length} bytes, and {StateMachineLimits.MaxBytes} are the most"));
        }
        catch (Exception thrown) when (!mustAgree || !ProcessFailure.Is(thrown))
        {
            report(name, thrown);
        }

        return new CommandFailed();
    }

    private ReadOnlyMemory<byte> Save(string name, IApplicationStateMachine running, ref int room)
    {
        try
        {
            var saved = running.Save();
            room -= saved.Length;
            if (room >= 0)
                return saved;
            throw new InvalidOperationException(
                $"it takes {saved.Length} bytes in a snapshot, and all together may take {StateMachineLimits.MaxSavedBytes}");
        }
        catch (Exception thrown)
        {
            report(name, thrown);
            throw new NotSavedException($"the state machine '{name}' could not be saved: {thrown.Message}");
        }
    }

    private void Restore(string name, IApplicationStateMachine created, ReadOnlyMemory<byte> saved)
    {
        try
        {
            created.Restore(saved);
        }
        catch (Exception thrown)
        {
            report(name, thrown);
            throw new CannotApplyException(
                $"the state machine '{name}' cannot load its own snapshot, so this node votes but answers no requests: "
                    + $"{thrown.Message}");
        }
    }

    private IApplicationStateMachine Create(string name, string kind)
    {
        try
        {
            return Find(name, kind)?.Create() ?? throw Missing(name, kind);
        }
        catch (Exception thrown) when (thrown is not (CannotApplyException or OutOfMemoryException))
        {
            report(name, thrown);
            throw new CannotApplyException($"the state machine '{name}' cannot be created, so this node votes but answers no requests "
                + $"until it is started again: {thrown.Message}");
        }
    }

    private CannotApplyException Missing(string name, string kind) => new(
        $"the log has commands for the state machine '{name}', which is a {kind}, and this node "
        + (registered.FirstOrDefault(r => r.Name == name) is { } other ? $"has a {other.Kind} of that name" : "has none of that name")
        + $": register {kind} as '{name}', as on the other voters, and start the node again; until then it votes but answers no requests");

    private RegisteredStateMachine? Find(string name, string kind) => registered.FirstOrDefault(r => r.Name == name && r.Kind == kind);
}
