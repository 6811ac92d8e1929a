using Akka.Consensus.Checkers.Transactions;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Requests;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Transactions.Requests;

/// <summary>Compares what callers are told with what the participants have stored.</summary>
internal sealed class RequestOracles(Bank bank, bool hasMoves) : Observer
{
    public const string Serializable = "T1";
    public const string Once = "T2";
    public const string TrueOutcome = "T3";
    public const string OldestFirst = "T4";
    public const string CallsEnd = "T5: every call ends, and leaves nothing, within 60 s";

    private readonly Dictionary<UInt128, List<Call>> _byKey = [];
    private readonly Dictionary<(RoleHost, TransactionId), UInt128> _keys = [];
    private readonly Dictionary<(RoleHost, UInt128), TransactionId> _outcomes = [];
    private readonly List<(RoleHost Role, UInt128 Key, TimeSpan At)> _settled = [];
    private readonly HashSet<Call> _afterCommit = [];
    private readonly Dictionary<Call, Transaction[]> _earlierAttempts = [];
    private readonly Dictionary<TransactionId, Call> _denied = [];

    public List<Call> Calls { get; } = [];

    private World World => bank.World;

    private CommitSettings Settings => bank.Plan.Settings;

    /// <summary>The value of each refusal by a participant.</summary>
    public static Operation RefusalBy(string participant) => new(1, participant, Value.Of("refused"));

    public void Began(Call call)
    {
        call.Start = World.Schedule.Now;
        World.Trace.Note("caller", $"begins {call}");
        Calls.Add(call);
        _byKey.TryAdd(call.Request.Key, []);
        _byKey[call.Request.Key].Add(call);
        _earlierAttempts[call] = [.. CallsOf(call.Request).SelectMany(other => other.Attempts)];
        if (CommitsOf(call.Request).Any())
            _afterCommit.Add(call);
    }

    public void Ended(Call call, Step outcome)
    {
        (call.End, call.Outcome) = (World.Schedule.Now, outcome);
        var told = $"{call} returns {(outcome as Step.Aborted)?.Abort.ToString() ?? outcome.GetType().Name}";
        World.Trace.Note("caller", told);
        if (call.Kind == CallKind.Commit)
            return;
        if ((FindError(call) ?? (FindAmnesia(call) is { } amnesia && !HasExpired(call) ? amnesia : null)) is { } error)
            World.Violate(TrueOutcome, $"{told}, but {error}");
        foreach (var attempt in _earlierAttempts[call].Where(_ => DeniesEarlierAttempts(call)))
            _denied[attempt.Id] = call;
        World.Probes.Hit(outcome switch
        {
            Step.Committed when _afterCommit.Contains(call) => RequestProbe.RepeatGotTheFirstResults,
            Step.Committed => call.Attempts.Count > 1 ? RequestProbe.CommittedAfterARetry : RequestProbe.CommittedAtOnce,
            Step.Aborted { Abort.Cause: AbortCause.Overloaded } => RequestProbe.Overloaded,
            Step.Aborted { Abort.Cause: AbortCause.Timeout } => RequestProbe.TimedOut,
            Step.Aborted => RequestProbe.Refused,
            Step.Mismatch => RequestProbe.ReusedIdWasRejected,
            Step.NotFound => RequestProbe.NotFound,
            Step.Forgotten => RequestProbe.Forgotten,
            _ => RequestProbe.InDoubt,
        });
    }

    public override void Sent(RoleHost from, RoleAddress to, IMessage message)
    {
        RequestProbe? probe = message switch
        {
            Wound => RequestProbe.Wounded,
            Voted { Reason: VoteChains.Cascade } => RequestProbe.StackedVoteWasAborted,
            Voted { After: not null } => RequestProbe.VoteWasStacked,
            Core.AtomicCommit.PaxosCommit.NeedPredecessor => RequestProbe.AcceptorAskedForAPredecessor,
            _ => null,
        };
        if (probe is { } reached)
            World.Probes.Hit(reached);
    }

    public override void BecameDurable(RoleHost role, IEvent change)
    {
        if (change is BranchDecided { Decision: Decision.Commit } commit && _denied.TryGetValue(commit.Id, out var denier)
            && !World.IsExcused(Excuse.BarrierHasExpired, HasPassed(denier.Start, Settings.IdRetention)) && !HasExpired(denier))
            World.Violate(TrueOutcome, $"{denier} has reported an abort, but the earlier {commit.Id} commits");
        if (change is Prepared { Request: { } request } prepared)
            _keys[(role, prepared.Transaction.Id)] = request.Key;
        else if (change is BranchDecided { Decision: Decision.Commit } decided && _keys.TryGetValue((role, decided.Id), out var key))
            Settle(role, key, decided.Id, decided.At);
        else if (change is Refused { Receipt: { } receipt } refused)
            Settle(role, receipt.Key, refused.Id, receipt.At);
    }

    /// <summary>Each attempt counts as a transaction, so the check also holds for an id that has expired and commits again.</summary>
    public void CheckHistory(IReadOnlyList<Resource> resources)
    {
        var writers = resources.SelectMany(r => r.Writes, (r, write) => (Key: $"{r.Host.Address.Name}.{write.Key}", write.Writer))
            .ToLookup(write => write.Key, write => write.Writer.Value);
        var commands = resources.OfType<Entity>().SelectMany(entity => entity.CommandHistory.Values);
        if (StrictSerializability.FindAnomalies(Calls.SelectMany(HistoryOf).Concat(commands), writers) is [var anomaly, ..])
            World.Violate(Serializable, anomaly);
    }

    private IEnumerable<TransactionCall> HistoryOf(Call call)
    {
        var (parts, results) = (call.Request.Parts, (call.Outcome as Step.Committed)?.Results);
        string[] writes = [.. parts.SelectMany(part => part.Access.Written, (part, key) => $"{part.Participant}.{key}")];
        var attempts = call.Attempts.Select(attempt => new TransactionCall(attempt.Id.Value, call.Start,
            results is null ? double.PositiveInfinity : call.End, IsCommitted(attempt), writes, new Dictionary<string, int>()));
        var reads = results?.Select(result => new TransactionCall(result.Value!.Manifest, call.Start, call.End, IsCommitted: true, writes,
            parts[result.Key].Access.Keys.Select(key => $"{parts[result.Key].Participant}.{key}")
                .Zip(Access.VersionsIn(result.Value)).ToDictionary()));
        return attempts.Concat(reads ?? []);
    }

    private void Settle(RoleHost role, UInt128 key, TransactionId attempt, TimeSpan at)
    {
        if (!_outcomes.TryAdd((role, key), attempt) && !(_byKey[key][0].Request.IsRepeatable && HasExpired(key, IsDisplaced(role, key))))
            World.Violate(Once, $"{role.Name} commits or refuses both {_outcomes[(role, key)]} and {attempt}");
        _settled.Add((role, key, at));
    }

    private string? FindError(Call call) => call.Outcome switch
    {
        Step.Committed when !CommitsOf(call.Request).Any() => "no attempt was committed",
        Step.Committed commit when commit.Results.Values.Select(r => r?.Manifest).Except(CommitsOf(call.Request)).Any() =>
            "a result is not that of a committed attempt",
        Step.Aborted or Step.Mismatch or Step.InDoubt { OwnAbort: not null } when call.Attempts.Exists(IsCommitted) => "it has committed",
        Step.Aborted { Abort.Cause: AbortCause.None or AbortCause.Conflict or AbortCause.Repeated } => "no caller must see that cause",
        Step.Aborted { Abort: { Cause: AbortCause.Refused or AbortCause.Precondition } refusal }
            when refusal.Value?.Manifest != call.Request.Parts[refusal.Participant!.Value].Participant
                && !(refusal is { Value: null, Reason: OldId.Refusal } && HasLostResults(call)) => "its value is not the refusal's",
        Step.Aborted { Abort.Cause: AbortCause.Timeout } when !HasPassed(call.Start, call.Timeout) => "it has time left",
        Step.Mismatch when _byKey[call.Request.Key].TrueForAll(other => other.Request == call.Request) => "the id was not reused",
        Step.Mismatch { First: Step.Committed } when !_byKey[call.Request.Key].Exists(other => other.Attempts.Exists(IsCommitted)) =>
            "nothing with the id was committed",
        Step.InDoubt { OwnAbort.Cause: AbortCause.Overloaded or AbortCause.Failed } => null,
        Step.InDoubt when !HasPassed(call.Start, call.Timeout) => "it has time left",
        _ => null,
    };

    private string? FindAmnesia(Call call) => call.Outcome switch
    {
        Step.Committed commit when call.IsUnlimited && commit.Results.Count < call.Request.Parts.Count && !HasLostResults(call) =>
            "a result is missing",
        Step.Committed when CallsOf(call.Request).Any(IsRefused) => "another call was refused",
        _ when DeniesEarlierAttempts(call) && _earlierAttempts[call].Any(IsCommitted) => "an earlier attempt has committed",
        Step.Aborted when _afterCommit.Contains(call) && !World.IsExcused(Excuse.FormerInstanceMayAnswer, hasMoves) =>
            "it was committed before the call",
        Step.NotFound when _afterCommit.Contains(call) => "it was committed before the call",
        Step.NotFound when CallsOf(call.Request).Any(other => IsRefused(other) && other.End < call.Start) => "it was refused before",
        Step.Forgotten when !bank.ExceedsOutcomes() && !call.Attempts.Exists(bank.CameTooLate) => "nothing may be forgotten yet",
        _ => null,
    };

    private static bool DeniesEarlierAttempts(Call call) =>
        call.Outcome is Step.Mismatch or Step.Aborted { Abort.Cause: not AbortCause.Overloaded };

    private static bool IsRefused(Call call) => call.Outcome is Step.Aborted { Abort.Cause: AbortCause.Refused };

    private bool IsCommitted(Transaction attempt) => bank.Facts.Of(attempt).First?.Decision == Decision.Commit;

    private IEnumerable<Call> CallsOf(Request request) => _byKey[request.Key].Where(call => call.Request == request);

    private IEnumerable<string> CommitsOf(Request request) =>
        CallsOf(request).SelectMany(call => call.Attempts).Where(IsCommitted).Select(attempt => attempt.Id.Value);

    private bool HasLostResults(Call call) =>
        World.IsExcused(Excuse.RequestResultHasExpired, HasPassed(_byKey[call.Request.Key][0].Start, Settings.IdRetention));

    /// <summary>An id expires early only when all participants that have stored its outcome have forgotten it.</summary>
    private bool HasExpired(Call call)
    {
        var displaced = _settled.Where(each => each.Key == call.Request.Key).Select(each => each.Role).Distinct()
            .Where(role => call.Request.Parts.Any(part => part.Participant == role.Address.Name))
            .Select(role => IsDisplaced(role, call.Request.Key)).ToList();

        // A refusal is stored by some participants only, and a repeat may have added its own to a commit.
        var isRefusal = CallsOf(call.Request).Any(IsRefused) && call.Outcome is Step.Committed;
        return HasExpired(call.Request.Key, displaced.Contains(true) && (isRefusal || !displaced.Contains(false)));
    }

    private bool HasExpired(UInt128 key, bool isDisplaced) => World.IsExcused(Excuse.RequestIdHasExpired,
        HasPassed(_byKey[key][0].Start, Settings.IdRetention)
            && (isDisplaced || HasPassed(_byKey[key][0].Start, Settings.OldIdRetention)));

    private bool IsDisplaced(RoleHost role, UInt128 key) =>
        CountLater(_settled.FindIndex(each => each.Role == role && each.Key == key)) >= Settings.MaxOldIds;

    /// <summary>After a move to a node with another clock, the order in time differs from that in the journal. Either counts.</summary>
    private int CountLater(int index) => _settled.Where((other, position) => other.Role == _settled[index].Role && position != index
        && (position > index || other.At >= _settled[index].At) && _byKey[other.Key][0].Request.IsRepeatable).Count();

    /// <summary>Whether the time has passed on the fastest clock.</summary>
    private bool HasPassed(long since, TimeSpan time) =>
        (World.Schedule.Now + 1 - since) * (1 + (World.Plan.WidestDrift / 1e6)) >= time.TotalMicroseconds;
}
