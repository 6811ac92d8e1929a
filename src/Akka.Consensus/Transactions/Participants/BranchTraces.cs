using System.Diagnostics;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Requests;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Telemetry;

namespace Akka.Consensus.Transactions;

/// <summary>
/// The activities of one participant, in the traces of its callers. It only observes the role, and nothing of it is stored: after a
/// restart, the rest of a transaction is not traced.
/// </summary>
/// <param name="role">The participant.</param>
/// <param name="whenDurable">Runs an action when all earlier events are durable, so that a slow journal shows in the trace.</param>
internal sealed class BranchTraces(ParticipantRole role, Action<Action> whenDurable)
{
    private const int MaxKeyLength = 256;

    private Dictionary<TransactionId, Trace>? _traces;

    /// <summary>Call it when the role has received a prepare.</summary>
    public void Begin(TransactionId id)
    {
        if (!Spans.HasListeners || _traces?.ContainsKey(id) == true)
            return;
        if (role.Find(id) is not { State: BranchState.Voting, TraceParent: { } parent } branch
            || !ActivityContext.TryParse(parent, traceState: null, isRemote: true, out var caller))
            return;
        var trace = new Trace(branch, caller);
        if ((trace.Prepare = Start(trace, "prepare", caller, ActivityKind.Server)) is not null)
            (_traces ??= []).Add(id, trace);
    }

    /// <summary>Makes the application's activities, such as its SQL, part of the trace.</summary>
    public Spans.Scope EnterPrepare(TransactionId id)
    {
        Begin(id);
        var trace = _traces?.GetValueOrDefault(id);
        if (trace is not null)
            EndWait(trace);
        return Spans.Enter(trace?.Prepare);
    }

    /// <inheritdoc cref="EnterPrepare"/>
    public Spans.Scope EnterFinish(TransactionId id) => Spans.Enter(_traces?.GetValueOrDefault(id) is { } trace ? FinishOf(trace) : null);

    /// <summary>Follows the role after each of its steps.</summary>
    public void Update()
    {
        if (_traces is not { Count: > 0 })
            return;
        foreach (var trace in _traces.Values.Where(trace => !trace.IsEnding).ToList())
        {
            var branch = trace.Branch;
            var isOpen = role.Find(branch.Transaction.Id) == branch && branch.State != BranchState.Done;
            if (isOpen && branch.State == BranchState.Voting)
            {
                if (trace.Cause is null)
                    FollowWait(trace);
                continue;
            }

            if (!trace.HasVoted)
                EndPrepare(trace);
            if (branch is { Decision: not null, State: not BranchState.Voting })
                FinishOf(trace);
            if (!isOpen)
            {
                trace.IsEnding = true;
                whenDurable(() => End(trace));
            }
        }
    }

    /// <summary>Looks for new blockers. After each step, that would cost the square of the queue's length.</summary>
    public void Tick()
    {
        foreach (var trace in _traces?.Values.Where(trace => trace.Cause is not null) ?? [])
            FollowWait(trace);
    }

    public void EndAll() => _traces?.Values.ToList().ForEach(End);

    private static Activity? Start(Trace trace, string step, ActivityContext parent, ActivityKind kind = ActivityKind.Internal) =>
        Spans.Start($"{RequestTrace.Name}.{step}", parent, kind)?.SetTag("transaction.participant", trace.Branch.Name);

    private static Activity? FinishOf(Trace trace) => trace.Finish ??= Start(trace, "finish", trace.Caller, ActivityKind.Server)
        ?.SetTag("transaction.decision", RequestTrace.TagOf(trace.Branch.Decision ?? Decision.Abort));

    private static void EndWait(Trace trace)
    {
        Spans.Stop(trace.Wait);
        (trace.Wait, trace.Cause) = (null, null);
    }

    private void FollowWait(Trace trace)
    {
        if (role.FindWait(trace.Branch) is not { } cause || cause.Blocker == trace.Cause?.Blocker)
            return;
        EndWait(trace);
        var blocker = AttemptIds.RequestOf(cause.Blocker, role.Find(cause.Blocker)?.Request);
        trace.Cause = cause;
        trace.Wait = Start(trace, "wait", trace.Prepare!.Context)?.SetTag("transaction.blocker", blocker.Value)
            .SetTag("transaction.key", cause.Key is null ? null : PlainText.Shorten(cause.Key, MaxKeyLength));
        if (_traces!.TryGetValue(cause.Blocker, out var blocking))
            trace.Wait?.AddLink(new ActivityLink(blocking.Caller));
    }

    private void EndPrepare(Trace trace)
    {
        EndWait(trace);
        var (cause, prepare) = (trace.Branch.Detail?.Cause, trace.Prepare!);
        trace.HasVoted = true;
        prepare.SetTag("transaction.vote", cause switch { null => "none", AbortCause.None => "yes", _ => "no" });
        if (cause == AbortCause.Failed)
            prepare.SetStatus(ActivityStatusCode.Error);
        whenDurable(() => Spans.Stop(prepare));
    }

    private void End(Trace trace)
    {
        _traces!.Remove(trace.Branch.Transaction.Id);
        EndWait(trace);
        Spans.Stop(trace.Prepare);
        Spans.Stop(trace.Finish);
    }

    private sealed class Trace(Branch branch, ActivityContext caller)
    {
        public Branch Branch => branch;

        public ActivityContext Caller => caller;

        public Activity? Prepare { get; set; }

        public Activity? Wait { get; set; }

        public Activity? Finish { get; set; }

        public QueueWait? Cause { get; set; }

        public bool HasVoted { get; set; }

        public bool IsEnding { get; set; }
    }
}
