using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.StateMachines;

/// <summary>
/// Runs one state machine of the application behind the log, in jobs. The learner only adds steps, so nothing that the state machine does
/// delays a lock. Not thread-safe.
/// </summary>
/// <param name="name">The name of the state machine.</param>
/// <param name="copy">Its data.</param>
/// <param name="newRunner">Creates an instance; null if this node has not registered the state machine.</param>
/// <param name="version">The highest version of this node's code.</param>
/// <param name="settings">The limits.</param>
internal sealed class MachineLane(string name, MachineCopy copy, Func<MachineRunner>? newRunner, int version, GroupSettings settings)
{
    private const int MaxBatch = 256;

    // In election timeouts. A lack of memory may pass, so a failed step is tried again: soon at first, and then seldom.
    private const int TimeoutsToRetry = 30;
    private const int TimeoutsToStall = 10;

    // Loading or capturing a large state may take minutes.
    private const int TimeoutsToStallInState = 600;

    // A batch answers nobody before it ends.
    private static readonly TimeSpan BatchTime = TimeSpan.FromMilliseconds(10);

    private readonly Queue<LaneQuery> _queries = new();
    private MachineRunner? _runner = newRunner?.Invoke();

    // The runner has done the copy's steps before this place, or has not been started and this is 0.
    private int _done;
    private bool _isStarted;

    // Whether the runner is half changed, and waits for the save that lets it be replaced.
    private bool _isSpoiled;

    // Whether the state at the copy's index is still to be captured: for its digest, and for the copy if that is unsaved.
    private bool _mustFreezeBase = true;

    // The job under way. It belongs to _runner, and holds the steps from _done on.
    private Batch? _batch;
    private TimeSpan _batchAt;

    // When that job ended; null while it runs. An ended job waits here during a hold.
    private TimeSpan? _endedAt;

    // How many bytes of steps were given to jobs since the last capture of the state.
    private long _sinceFreeze;
    private (int Count, TimeSpan RetryAt, LogIndex Command, string Text) _failures = (0, default, default, "");

    public MachineCopy Copy { get; private set; } = copy;

    public MachineSaver Saver { get; private set; } = new(name);

    /// <summary>The terms for the next step.</summary>
    public MachineTerms Terms => Copy.Steps is [.., var last] ? last.Terms : Copy.Terms;

    /// <summary>The last check in the log.</summary>
    public LogIndex LastCheck { get; private set; } = copy.Steps.LastOrDefault(s => s.Kind == StepKind.Check)?.Index ?? copy.Index;

    /// <summary>
    /// Whether the state before the first step is only in the runner, which applied commands in format 2. Until it is saved, the copy is
    /// incomplete, and the runner cannot be replaced.
    /// </summary>
    public bool IsUnsaved { get; private set; }

    /// <summary>Null unless this node's host lacks a locale that the state machine may need. That locale never changes.</summary>
    public MissingLocale? MissingLocale { get; init; }

    /// <summary>How long a call takes.</summary>
    public TimeSpan Cost { get; private set; }

    /// <summary>The last step that any runner of this lane has done. What a job does counts only from <see cref="TakeEnded"/> on.</summary>
    public LogIndex Completed { get; private set; }

    /// <summary>Whether the runner has started, and has done all steps up to an index.</summary>
    public bool HasReached(LogIndex index) => _isStarted && (_done == Copy.Steps.Count || Copy.Steps[_done].Index > index);

    /// <summary>Continues with the instance that has applied the commands so far.</summary>
    public void TakeOver(MachineRunner running) => (_runner, _isStarted, IsUnsaved) = (running, true, true);

    public void Add(Step step)
    {
        Copy.Add(step);
        if (step.Kind == StepKind.Check)
            LastCheck = step.Index;
    }

    /// <summary>
    /// Adds a query, unless it would wait too long. Queries may cause only half of the lag at which the leader refuses commands.
    /// Otherwise many readers would keep all writers out.
    /// </summary>
    public bool TryAdd(TimeSpan now, LaneQuery query)
    {
        if (_queries.Count >= settings.MaxQuestions || LagAt(now) > 2 * settings.ElectionTimeout
            || _queries.Count * Cost > settings.ElectionTimeout / 4)
            return false;
        _queries.Enqueue(query);
        return true;
    }

    /// <summary>Removes the queries that wait.</summary>
    public List<LaneQuery> TakeQueries()
    {
        List<LaneQuery> all = [.. _queries];
        _queries.Clear();
        return all;
    }

    /// <summary>How long a step that is added now would wait, approximately.</summary>
    public TimeSpan LagAt(TimeSpan now) =>
        (Copy.Steps.Count - _done + _queries.Count) * Cost + (_batch is null ? TimeSpan.Zero : now - _batchAt);

    /// <summary>
    /// The command that has failed more than once, or does not return; zero if there is none. One that this lane has applied before does
    /// not count, and must not be skipped: its client may have its result.
    /// </summary>
    public LogIndex FindStuck(TimeSpan now) =>
        (FindStalled(now)?.Current ?? (_failures.Count > 1 ? _failures.Command : LogIndex.Zero)) is var command && command > Completed
            ? command
            : LogIndex.Zero;

    /// <summary>Why the lane does not advance, and what to do; null if it advances.</summary>
    public (StateMachineCondition Condition, string Problem)? FindObstacle(TimeSpan now)
    {
        if (Terms.Version > version)
        {
            return (StateMachineCondition.Outdated, $"Version {Terms.Version} of the state machine '{name}' is in effect, but this node "
                + $"has version {version}. Deploy the newer code to this node.");
        }

        if (_failures.Count > 0)
            return (StateMachineCondition.Failed, _failures.Text);
        if (FindStalled(now) is not { Current: var command })
            return null;
        return (StateMachineCondition.Stalled, command == LogIndex.Zero
            ? $"A query of the state machine '{name}', or the loading or saving of its state, has not returned. Restart this node."
            : $"The state machine '{name}' has not returned from the command at log index {command}. If the command is slow, wait for it. "
                + "If other members have applied it, restart this node."
                + SkipAdvice(command));
    }

    /// <summary>A command counts as failed. If the runner may have begun it, a new one starts from the saved state.</summary>
    public void Skip(LogIndex command)
    {
        var place = Copy.Skip(command);
        if (place < 0)
            return;
        if (place < _done || command <= _batch?.LastCommand)
            Rewind();
        _failures = (0, default, default, "");
    }

    /// <summary>Replaces the data by another node's.</summary>
    /// <param name="other">Its copy. It must reach <see cref="MachineCopy.Index"/> of this one.</param>
    /// <param name="upTo">The log index that its copy includes. This lane has every step up to there.</param>
    public void Adopt(MachineCopy other, LogIndex upTo)
    {
        // The other copy lacks the holds, resumptions and skips after its index, also those of earlier commands.
        var held = Copy.Held;
        Copy.Resume();
        foreach (var step in Copy.Steps)
        {
            if (step.Index > upTo)
                other.Add(step);
            else if (step.Kind == StepKind.SkippedCommand)
                other.Skip(step.Index);
        }

        other.Resume();
        if (held is { } command)
            other.Hold(command);
        (Copy, IsUnsaved, _failures) = (other, false, (0, default, default, ""));
        Rewind();
    }

    /// <summary>Begins the next job, if one is due.</summary>
    /// <param name="now">The time on the node's monotonic clock.</param>
    /// <param name="skipped">The commands that this node's configuration lets count as failed.</param>
    /// <param name="effects">Takes the job.</param>
    /// <param name="enrolledAt">See <see cref="CallContext.EnrolledAt"/>.</param>
    public void Proceed(TimeSpan now, IReadOnlySet<LogIndex>? skipped, Effects effects, LogIndex? enrolledAt = null)
    {
        var hasWork = _mustFreezeBase || _done < Copy.Steps.Count || _queries.Count > 0;
        var isBackingOff = _failures.Count > 0 && now < _failures.RetryAt;
        var isBlocked = _isSpoiled || Copy.Held is not null || Terms.Version > version;
        if (!hasWork || isBackingOff || isBlocked || _runner is null || _batch is not null)
            return;

        // A state that format 2 let grow beyond the limit must be saved, so that it can shrink.
        var batch = new Batch(name, _runner, room: 4 * settings.MachineBytes) { EnrolledAt = enrolledAt };
        if (!_isStarted)
            batch.AddStart(Copy.Terms, Copy.Saved);
        if (_mustFreezeBase && (IsUnsaved || LastCheck == Copy.Index))
            batch.AddFreeze(Copy.Index, Copy.Terms);
        _mustFreezeBase = false;
        if (batch.Count == 0)
            Fill(batch, skipped);
        (_batch, _batchAt, _endedAt) = (batch, now, null);
        effects.Offload(batch.Run);
    }

    /// <summary>Notes that a job has ended. One of a replaced runner is ignored.</summary>
    public void Receive(TimeSpan now, Batch batch)
    {
        if (ReferenceEquals(batch, _batch))
            _endedAt = now;
    }

    /// <summary>Lets the job that has ended count, and returns it; null if there is none, or a hold keeps it back.</summary>
    public Batch? TakeEnded(TimeSpan now)
    {
        if (_batch is not { } batch || _endedAt is not { } endedAt || Copy.Held is not null)
            return null;
        Invariant.Require(_done + batch.StepsDone <= Copy.Steps.Count, "a job has done more steps than its state machine has");
        var took = endedAt - _batchAt;
        (_batch, _done, _isStarted) = (null, _done + batch.StepsDone, batch.Runner.IsStarted);
        Completed = LogIndex.Max(Completed, batch.StepsDone > 0 ? Copy.Steps[_done - 1].Index : LogIndex.Zero);
        MissingLocale?.Observe(batch.Runner);
        if (batch.Frozen is { } frozen)
            Saver.Add(now, frozen, batch.StepsDone == 0 && !IsUnsaved ? TimeSpan.Zero : took);
        if (batch is { IsTypical: true, Count: > 0 })
            Cost = Cost == TimeSpan.Zero ? took / batch.Count : (3 * Cost + took / batch.Count) / 4;
        if (batch.Failure is { } failure)
            Fail(now, failure);
        else if (_failures.Command == LogIndex.Zero || batch.LastCommand >= _failures.Command)
            _failures = (0, default, default, "");
        return batch;
    }

    /// <summary>Takes a save that has ended.</summary>
    /// <param name="now">The time on the node's monotonic clock.</param>
    /// <param name="ended">The result.</param>
    /// <param name="mayCompact">False if the steps are still needed.</param>
    /// <param name="isInDoubt">Whether this node's state was found to differ from another's.</param>
    public void Receive(TimeSpan now, SaveEnded ended, bool mayCompact, bool isInDoubt = false)
    {
        if (!Saver.Receive(now, ended))
            return;
        if (ended.Saved is null || !mayCompact)
            MissingLocale?.Forget();
        else if (IsUnsaved || MissingLocale?.Accept(ended, Copy.Backlog, isInDoubt) != false)
            Compact(ended);
    }

    /// <summary>A voter that has the locale has the digest of this lane's last save.</summary>
    public void Confirm()
    {
        if (MissingLocale?.Confirm(Copy.Backlog) is { } confirmed)
            Compact(confirmed);
    }

    private void Compact(SaveEnded save)
    {
        // The bytes that were loaded stay: if new code has misread them, the old code can still read them.
        if (!IsUnsaved && (save.Frozen.Index <= Copy.Index || Copy.IsUnused))
            return;
        _done -= Copy.Compact(save.Frozen.Index, save.Frozen.Terms, save.Saved!.Bytes);
        Invariant.Require(_done >= 0, "a saved state includes steps that its runner has not done");
        IsUnsaved = false;
        if (_isSpoiled)
            Rewind();
    }

    private string SkipAdvice(LogIndex command) => command > Completed
        ? $" If no member can apply it, run `akka-consensus state-machines skip {name} {command}`."
        : "";

    private Batch? FindStalled(TimeSpan now)
    {
        if (_batch is null || _endedAt is not null)
            return null;
        return now - _batchAt >= (_batch.IsTypical ? TimeoutsToStall : TimeoutsToStallInState) * settings.ElectionTimeout ? _batch : null;
    }

    private void Fill(Batch batch, IReadOnlySet<LogIndex>? skipped)
    {
        // Alone after a start or a failure, because nothing tells how long a call takes.
        var size = Cost == TimeSpan.Zero || _failures.Count > 0 ? 1 : Math.Clamp(BatchTime / Cost, 1, MaxBatch);
        for (var next = _done; batch.Count < size;)
        {
            var step = next < Copy.Steps.Count ? Copy.Steps[next] : null;
            if (_queries.TryPeek(out var query) && (step is null || step.Index > query.At))
            {
                batch.Add(_queries.Dequeue());
                continue;
            }

            // A replica that is behind leaves out the checks that nobody waits for any more.
            var isChecked = step?.Kind == StepKind.Check && (step.Index == LastCheck || _sinceFreeze >= settings.MachineBytes / 16);
            if (step is null || (isChecked && batch.Count > 0))
                return;
            (next, _sinceFreeze) = (next + 1, isChecked ? 0 : _sinceFreeze + step.Size);
            batch.Add(step, skipped?.Contains(step.Index) == true);
            if (!isChecked)
                continue;
            batch.AddFreeze(step.Index, step.Terms);
            return;
        }
    }

    private void Fail(TimeSpan now, Exception failure)
    {
        var command = failure is ProcessFailure ? Copy.Steps[_done].Index : LogIndex.Zero;
        var count = command == _failures.Command ? _failures.Count + 1 : 1;
        var text = failure is ProcessFailure { InnerException.Message: var cause }
            ? $"The command at log index {command} for the state machine '{name}' cannot be applied in this process: "
              + $"{PlainText.Shorten(cause, MachineReport.MaxProblemLength / 2)}{SkipAdvice(command)}"
            : $"{PlainText.Shorten(failure.Message, MachineReport.MaxProblemLength / 2)} Deploy code that fixes this, or copy another "
              + $"voter's state with `akka-consensus state-machines repair {name}`.";
        _failures = (count, now + (count == 1 ? 1 : TimeoutsToRetry) * settings.ElectionTimeout, command, text);
        Rewind();
    }

    private void Rewind()
    {
        (_batch, _isSpoiled) = (null, IsUnsaved);
        MissingLocale?.Forget();
        if (!IsUnsaved)
            (_runner, _done, _isStarted, _mustFreezeBase, Saver) = (newRunner?.Invoke(), 0, false, true, new MachineSaver(name));
    }
}
