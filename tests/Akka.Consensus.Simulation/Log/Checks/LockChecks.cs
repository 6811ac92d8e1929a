using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Simulation.Checks;
using Akka.Consensus.Simulation.Kit;
using Consistency = Akka.Consensus.Locks.Consistency;

namespace Akka.Consensus.Simulation.Log.Checks;

/// <summary>L1: at each index a lock has one holder, or compatible holders. Locks requested in one entry are granted all or none.</summary>
internal sealed class OneHolder(Watch watch) : LogChecker(watch)
{
    public override string Id => "L1";

    public override void Chosen(LockStep step)
    {
        foreach (var name in step.Reference.Held)
        {
            if (!step.After.ContainsKey(name))
                throw Broken($"after {step.Index} {step.Command}, {name} is free; {step.Reference.Holders(name)[0].Owner} should have it");
        }

        foreach (var (name, state) in step.After)
        {
            if (!state.Holders.Select(h => h.Owner).SequenceEqual(step.Reference.Holders(name).Select(h => h.Owner)))
                throw Broken($"after {step.Index} {step.Command}, {name} is held by {string.Join(", ", state.Holders)}");
            foreach (var holder in state.Holders)
                Judge(step, name, state, holder);
        }
    }

    private void Judge(LockStep step, string name, LockState state, ClaimView holder)
    {
        if (!step.Reference.IsOpen(holder.Owner.Session))
            throw Broken($"after {step.Index} {step.Command}, {name} is held by a session that has ended");
        var claim = step.Reference.Holders(name).First(h => h.Owner == holder.Owner);
        if (claim.Request.Demands.Any(d => !step.After.TryGetValue(d.Name, out var other) || other.Of(holder.Owner) is null))
            throw Broken($"after {step.Index} {step.Command}, {holder.Owner} has {name} and not all that it asked for with it");
        var permits = claim.Demand(name).Permits;
        if (permits > 0 && state.Holders.Sum(h => (long)h.Count) > permits)
            throw Broken($"after {step.Index} {step.Command}, more than {permits} permits of {name} are taken");
        if (permits == 0 && state.Holders.Any(other => !IsSameOwner(holder, other)
            && !ReferenceQueues.AreCompatible(holder.Mode, other.Mode)))
            throw Broken($"after {step.Index} {step.Command}, {name} is held by {string.Join(", ", state.Holders)}, who do not go "
                + "together");
    }

    private static bool IsSameOwner(ClaimView one, ClaimView other) =>
        one.Owner == other.Owner || (one.OwnerId > 0 && one.OwnerId == other.OwnerId && one.Owner.Session == other.Owner.Session);
}

/// <summary>L2: tokens increase with every grant of every lock. Only an owner that re-enters a lock gets the same token again.</summary>
internal sealed class TokensRise(Watch watch) : LogChecker(watch)
{
    private FencingToken _highest;

    public override string Id => "L2";

    public override void Chosen(LockStep step)
    {
        var known = _highest;
        foreach (var (name, state) in step.After)
        {
            foreach (var holder in state.Holders)
            {
                if (step.Before.TryGetValue(name, out var before) && before.Holders.Any(b => b.Token == holder.Token && IsOwn(b, holder)))
                    continue;
                if (holder.Token <= known)
                    throw Broken($"{step.Index} {step.Command} grants {name} with {holder.Token}, after {known}");
                _highest = holder.Token > _highest ? holder.Token : _highest;
            }
        }

        var tokens = step.After.SelectMany(s => s.Value.Holders.Select(h => (h.Token, s.Key, h.Owner.Session, OwnerId: h.OwnerId > 0
            ? h.OwnerId : -h.Owner.Sequence)))
            .Distinct().ToList();
        if (tokens.Select(t => t.Token).Distinct().Count() != tokens.Count)
            throw Broken($"after {step.Index} {step.Command} two locks, or two owners, have one token");
    }

    private static bool IsOwn(ClaimView one, ClaimView other) =>
        one.Owner == other.Owner || (one.OwnerId > 0 && one.OwnerId == other.OwnerId && one.Owner.Session == other.Owner.Session);
}

/// <summary>
/// L3: a guarded resource, which refuses a lower token after a higher one, never refuses a client that believes it holds the lock.
/// </summary>
internal sealed class GuardedResource(Watch watch) : LogChecker(watch)
{
    private readonly Dictionary<string, FencingToken> _highest = [];

    public override string Id => "L3";

    public override void OnOutcome(ClientProcess client, IOutcome outcome)
    {
        if (outcome is Acquired acquired)
            Write(client, client.HoldOf(acquired));
    }

    public override void Asked(ClientProcess client, long query, Consistency consistency)
    {
        foreach (var hold in client.Holds.Where(client.Believes))
            Write(client, hold);
    }

    /// <summary>Non-exclusive holders only read.</summary>
    private void Write(ClientProcess client, Hold hold)
    {
        foreach (var part in hold.Parts.Where(p => p.Mode == LockMode.Exclusive))
        {
            if (!_highest.TryGetValue(part.Name, out var highest) || part.Token >= highest)
                _highest[part.Name] = part.Token;
            else if (!Watch.MayBeMistaken(client, hold))
                throw Broken($"{client.Id} believes to hold {part.Name} with {part.Token}, and the resource has seen {highest}");
        }
    }
}

/// <summary>L4: an owner loses a lock only by its own release, the end of its session, or an operator's revocation.</summary>
internal sealed class OwnersLeaveByThemselves(Watch watch) : LogChecker(watch)
{
    public override string Id => "L4";

    public override void Chosen(LockStep step)
    {
        foreach (var (name, before) in step.Before)
        {
            foreach (var holder in before.Holders)
            {
                if (step.After.TryGetValue(name, out var after) && after.Of(holder.Owner) is { } still && still.Token == holder.Token)
                    continue;
                if (!IsOwn(step, holder))
                    throw Broken($"{step.Index} {step.Command} takes {name} from {holder.Owner}");
            }
        }
    }

    private static bool IsOwn(LockStep step, ClaimView holder) => step.Command switch
    {
        SessionRequest { Body: Release release } request =>
            request.Session == holder.Owner.Session && release.Sequence == holder.Owner.Sequence
            && step.Before.TryGetValue(release.Name, out var named) && named.Of(holder.Owner)?.Token == release.Token,
        SessionRequest { Body: ForceRelease { Target: not ForceTarget.Delay } force } => step.Before.TryGetValue(force.Name, out var named)
            && named.Holders.FirstOrDefault(h => h.Token == force.Token) is { Token.Value: > 0 } meant
            && named.Of(holder.Owner) is not null && meant.Owner.Session == holder.Owner.Session && meant.OwnerId == holder.OwnerId,
        SessionRequest { Body: EndSession end } => end.Session == holder.Owner.Session,
        CloseSession close => close.Session == holder.Owner.Session,
        ExpireSession expire => expire.Session == holder.Owner.Session,
        _ => false,
    };
}

/// <summary>L6: grants follow the order of the log, and a cancelled waiter is never granted later.</summary>
internal sealed class FirstInFirstOut(Watch watch) : LogChecker(watch)
{
    private readonly HashSet<RequestId> _cancelled = [];

    public override string Id => "L6";

    public override void Chosen(LockStep step)
    {
        // An attacker may cancel a cancel before it arrives. That cancel gets the same answer, but is not executed.
        if (step.Command is SessionRequest { Body: CancelAcquire cancel } request
            && !_cancelled.Contains(new RequestId(request.Session, request.Sequence))
            && step.Answers.Any(a => a.Session == request.Session && a.Sequence == request.Sequence && a.Answer is Cancelled))
            _cancelled.Add(new RequestId(request.Session, cancel.Sequence));
        foreach (var (name, state) in step.After)
        {
            // A retry may still be answered with a grant that was released before the cancel. That is not a new grant.
            foreach (var holder in state.Holders.Where(h => _cancelled.Contains(h.Owner)))
            {
                if (!step.Before.TryGetValue(name, out var before) || before.Of(holder.Owner) is null)
                    throw Broken($"{step.Index} {step.Command} grants {name} to {holder.Owner}, which was cancelled");
            }

            Judge(step, name);
        }

        foreach (var name in step.Reference.Awaited)
            Judge(step, name);
    }

    private void Judge(LockStep step, string name)
    {
        var line = Watch.Locks.Table.Locks.WaitingFor(name).Select(w => w.Owner).ToList();
        if (!step.Reference.Waiting(name).Select(w => w.Owner).SequenceEqual(line))
            throw Broken($"after {step.Index} {step.Command} the line for {name} is {string.Join(", ", line)}");
    }
}

/// <summary>L7: a release with another owner's token does nothing.</summary>
internal sealed class ForeignReleasesDoNothing(Watch watch) : LogChecker(watch)
{
    public override string Id => "L7";

    public override void Chosen(LockStep step)
    {
        if (step.Command is not SessionRequest { Body: Release release } request || !step.Before.TryGetValue(release.Name, out var before))
            return;
        var isOwn = before.Of(new RequestId(request.Session, release.Sequence))?.Token == release.Token;
        if (!isOwn && (!step.After.TryGetValue(release.Name, out var after)
            || !after.Holders.Select(h => h.Owner).SequenceEqual(before.Holders.Select(h => h.Owner))))
            throw Broken($"{step.Index} {request} released {release.Name}, held by {before.Holder} with {before.Token}");
    }
}

/// <summary>L8: a request gets one token for each of its locks, however often it is sent.</summary>
internal sealed class OneTokenForARequest(Watch watch) : LogChecker(watch)
{
    private readonly Dictionary<(RequestId Owner, string Name), FencingToken> _tokens = [];

    public override string Id => "L8";

    public override void Chosen(LockStep step)
    {
        foreach (var (name, state) in step.After)
        {
            foreach (var holder in state.Holders)
            {
                if (!_tokens.TryAdd((holder.Owner, name), holder.Token) && _tokens[(holder.Owner, name)] != holder.Token)
                    throw Broken($"{step.Index} gives {holder.Owner} the token {holder.Token} for {name}; it had "
                        + $"{_tokens[(holder.Owner, name)]}");
            }
        }
    }
}

/// <summary>L9: a lock that becomes free while a request waits for it is granted in the same step.</summary>
internal sealed class FreeMeansGranted(Watch watch) : LogChecker(watch)
{
    public override string Id => "L9";

    public override void Chosen(LockStep step)
    {
        foreach (var name in step.Reference.Awaited)
        {
            var first = step.Reference.Waiting(name)[0];
            var isPlain = first.Request.Others.Count == 0 && !step.Reference.HasLockDelay(name);
            if (isPlain && !step.After.ContainsKey(name))
                throw Broken($"after {step.Index} {step.Command} {name} is free, and {first.Owner} waits for it");
        }

        if (step.Reference.IsAnyoneServable)
            throw Broken($"after {step.Index} {step.Command} somebody waits for what is free");
    }
}

/// <summary>
/// L11: a lost lock is withheld for the delay that its holder requested (the longest one after re-entries), in real time by the fastest
/// clock, or until an operator ends the delay. The check uses the requested delays, not the ones that the product reports.
/// </summary>
internal sealed class LostLocksAreKeptBack(Watch watch) : LogChecker(watch)
{
    private readonly Dictionary<RequestId, TimeSpan> _requested = [];
    private readonly Dictionary<FencingToken, (string Name, LogIndex LostAt, long Until)> _lost = [];
    private readonly HashSet<RequestId> _toldLost = [];

    public override string Id => "L11";

    /// <summary>A lock that was reported to the application as lost counts as lost, whatever its client sends afterwards.</summary>
    public override void OnOutcome(ClientProcess client, IOutcome outcome)
    {
        if (outcome is Lost lost && client.Holds.FirstOrDefault(h => h.Operation == lost.Operation) is { } hold)
            _toldLost.Add(new RequestId(hold.Session, hold.Sequence));
    }

    public override void Chosen(LockStep step)
    {
        if (step.Command is SessionRequest { Body: Acquire { Delay.Ticks: > 0 } acquire } request && IsTaken(step, request, acquire))
            _requested[new RequestId(request.Session, request.Sequence)] = acquire.Delay;
        if (step.Command is EndDelay end && _lost.TryGetValue(end.Token, out var over) && end.At == over.LostAt)
        {
            if (World.Schedule.Now < over.Until)
                throw Broken($"{step.Index} {step.Command} frees {over.Name} {over.Until - World.Schedule.Now} µs too early");
            _lost.Remove(end.Token);
        }

        if (step is { EndedDelay: not null, Command: SessionRequest { Body: ForceRelease { Target: not ForceTarget.Grant } force } })
            _lost.Remove(force.Token);
        RecordLosses(step);
        foreach (var (name, state) in step.After)
        {
            var isNew = !step.Before.TryGetValue(name, out var before)
                || state.Holders.Any(h => before.Holders.All(b => b.Token != h.Token));
            if (isNew && _lost.Values.Any(l => l.Name == name))
                throw Broken($"{step.Index} {step.Command} grants {name}, which is kept back");
        }
    }

    /// <summary>
    /// Whether this very request now holds or waits: it was not refused, and the claim is not an earlier one with its number.
    /// </summary>
    private static bool IsTaken(LockStep step, SessionRequest request, Acquire acquire) => step.Reference.Holders(acquire.Name)
        .Concat(step.Reference.Waiting(acquire.Name))
        .Any(c => c.Owner == new RequestId(request.Session, request.Sequence) && ReferenceEquals(c.Request, acquire));

    private void RecordLosses(LockStep step)
    {
        var areLosses = step.Command is ExpireSession or CloseSession { IsLost: true }
            or SessionRequest { Body: ForceRelease or EndSession or Release { IsLost: true } };
        foreach (var (name, before) in step.Before)
        {
            foreach (var holder in before.Holders)
            {
                var isLost = !step.After.TryGetValue(name, out var after) || after.Of(holder.Owner) is null;
                if (!isLost || !(areLosses || _toldLost.Contains(holder.Owner)) || !_requested.TryGetValue(holder.Owner, out var requested))
                    continue;
                var until = Math.Max(World.Schedule.Now + Watch.ByFastestClock(requested), _lost.GetValueOrDefault(holder.Token).Until);
                _lost[holder.Token] = (name, step.Index, until);
                World.Probes.Hit(LogProbe.LostLockWasKeptBack);
            }
        }
    }
}
