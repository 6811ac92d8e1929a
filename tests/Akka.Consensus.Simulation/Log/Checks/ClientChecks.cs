using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Simulation.Checks;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Log.Checks;

/// <summary>M4: each request is executed once, and a retry gets the same answer.</summary>
internal sealed class ExactlyOnce(Watch watch) : LogChecker(watch)
{
    private readonly HashSet<RequestId> _carried = [];
    private readonly Dictionary<RequestId, Answer> _first = [];

    public override string Id => "M4";

    public override void Chosen(LockStep step)
    {
        if (step.Command is SessionRequest request)
            Judge(step, request);
        var told = step.Answers.Select(a => (new RequestId(a.Session, a.Sequence), a.Answer.GetType())).ToHashSet();
        if (!told.SetEquals(step.Expected.Select(e => (e.Request, e.Kind))))
        {
            throw Broken($"{step.Index} {step.Command} answers {string.Join(", ", step.Answers)}; "
                + $"expected {string.Join(", ", step.Expected)}");
        }
    }

    public override void Sent(RoleHost from, RoleAddress to, IMessage message)
    {
        if (message is not SessionAnswers answers)
            return;
        foreach (var answer in answers.Items)
        {
            if (Watch.Locks.AnsweredAt(answer) is null)
                throw Broken($"{from.Node.Id} tells {to} {answer}, which the chosen log does not say");
        }
    }

    private void Judge(LockStep step, SessionRequest request)
    {
        var owner = new RequestId(request.Session, request.Sequence);
        if (step.Answers.FirstOrDefault(a => new RequestId(a.Session, a.Sequence) == owner).Answer is not { } answer)
            return;
        if (_carried.Add(owner))
        {
            _first.Add(owner, answer);
            return;
        }

        World.Probes.Hit(request.Body is ApplyCommand ? LogProbe.CommandWasAnsweredFromTheWindow : LogProbe.RetryAnsweredFromTheWindow);
        if (ContentHash.Of(answer) != ContentHash.Of(_first[owner]))
            throw Broken($"the retry {step.Index} {request} gets {answer}; the first got {_first[owner]}");
        if (step.Before.Count != step.After.Count
            || step.Before.Any(b => !step.After.TryGetValue(b.Key, out var after) || after.Holder != b.Value.Holder))
            throw Broken($"the retry {step.Index} {request} changed a lock");
    }
}

/// <summary>L5: no session expires before its time to live has passed since its last acknowledged keep-alive was sent.</summary>
internal sealed class NoSessionExpiresEarly(Watch watch) : LogChecker(watch)
{
    private readonly Dictionary<(ClientId Client, long Nonce), long> _openSent = [];
    private readonly Dictionary<(SessionId Session, long Number), long> _sent = [];
    private readonly Dictionary<SessionId, long> _heard = [];
    private readonly Dictionary<SessionId, long> _expired = [];

    public override string Id => "L5";

    /// <summary>The time to live, measured by the fastest voter's clock.</summary>
    private long Shortest => Watch.ByFastestClock(Cluster.Plan.Client.SessionTimeToLive);

    public override void Sent(ClientProcess from, IMessage message)
    {
        if (message is KeepAlive alive)
            _sent[(alive.Session, alive.Number)] = World.Schedule.Now;
        if (message is ClientCommands { Commands: [.., OpenSession open] })
            _openSent[(open.Client, open.Nonce)] = World.Schedule.Now;
    }

    public override void Sent(RoleHost from, RoleAddress to, IMessage message)
    {
        if (message is not KeepAliveAnswer answer)
            return;
        var sent = _sent[(answer.Session, answer.Number)];
        _heard[answer.Session] = Math.Max(_heard[answer.Session], sent);
        if (_expired.TryGetValue(answer.Session, out var expired) && expired < sent + Shortest)
            throw Broken($"{from.Node.Id} acknowledges keep-alive {answer.Number} of session {answer.Session}, which expired "
                + $"{expired - sent} µs after it was sent");
    }

    public override void Chosen(LockStep step)
    {
        var now = World.Schedule.Now;
        if (step.Command is OpenSession open && !Cluster.IsAttacker(open.Client))
            _heard[new SessionId(step.Index.Value)] = _openSent[(open.Client, open.Nonce)];
        if (step.Command is not ExpireSession expire || step.Ended is not { } view || Cluster.IsAttacker(view.Client))
            return;
        _expired[expire.Session] = now;
        if (now < _heard[expire.Session] + Shortest)
            throw Broken($"session {expire.Session} expires {now - _heard[expire.Session]} µs after its last acknowledged keep-alive was "
                + "sent");
    }
}

/// <summary>
/// L10: a client holds every lock that it believes it holds, at every moment of real time: from the report of the grant until the report of
/// the loss, its own release, or its deadline by its own clock. No other client believes it holds a conflicting lock.
/// </summary>
internal sealed class BelievedLocksAreHeld(Watch watch) : LogChecker(watch)
{
    private readonly Dictionary<FencingToken, (ClientProcess Client, Hold Hold)> _beliefs = [];

    public override string Id => "L10";

    public override void OnOutcome(ClientProcess client, IOutcome outcome)
    {
        if (outcome is not Acquired acquired)
            return;
        if (client.IsPastDeadline)
            throw Broken($"{client.Id} is told that it has a lock after its deadline");
        if (client.Holds.Any(h => h.Session != client.Session))
            throw Broken($"{client.Id} is told of a new lock before it is told that old ones are lost");
        var hold = client.HoldOf(acquired);
        foreach (var part in hold.Parts)
            Judge(client, hold, part);
    }

    private void Judge(ClientProcess client, Hold hold, HeldPart part)
    {
        // An owner that re-enters a lock gets the same token. Each of its holds is valid while it owns the lock.
        if (hold.OwnerId == 0 && !_beliefs.TryAdd(part.Token, (client, hold)))
            throw Broken($"{client.Id} is told of the token {part.Token}, which was told before");
        foreach (var other in Cluster.Clients.Where(c => c != client))
        {
            foreach (var held in other.Holds.Where(h => other.Believes(h) && h.Parts.Any(p => Conflict(p, part))))
            {
                if (!Watch.MayBeMistaken(other, held) && !Watch.MayBeMistaken(client, hold))
                    throw Broken($"{client.Id} and {other.Id} both believe to hold {part.Name}");
            }
        }

        var owner = new RequestId(hold.Session, hold.Sequence);
        var isHeld = Watch.Locks.At(Watch.Chosen.Last).TryGetValue(part.Name, out var state) && state.Of(owner)?.Token == part.Token;
        if (!isHeld && !Watch.MayBeMistaken(client, hold))
            throw Broken($"{client.Id} is told that it has {part.Name} with {part.Token}, which the cluster has taken away");
    }

    private static bool Conflict(HeldPart held, HeldPart granted) =>
        held.Name == granted.Name && held.Permits == 0 && !ReferenceQueues.AreCompatible(held.Mode, granted.Mode);

    public override void Chosen(LockStep step)
    {
        foreach (var (name, before) in step.Before)
        {
            foreach (var holder in before.Holders)
            {
                if (step.After.TryGetValue(name, out var after) && after.Of(holder.Owner) is not null)
                    continue;
                if (Cluster.Clients.Any(c => c.Holds.Any(h => new RequestId(h.Session, h.Sequence) == holder.Owner && c.Believes(h)
                    && !Watch.MayBeMistaken(c, h))))
                    throw Broken($"{step.Index} {step.Command} takes {name} from {holder.Owner}, which still believes to hold it");
            }
        }
    }
}

/// <summary>
/// L14: a lock is held no longer than its owner requested. The client reports the loss no earlier than that time by its clock, and no later
/// than its next tick.
/// </summary>
internal sealed class MaxHoldIsKept(Watch watch) : LogChecker(watch)
{
    private readonly Dictionary<(ClientProcess Client, long Operation), TimeSpan> _until = [];

    public override string Id => "L14";

    public override void OnOutcome(ClientProcess client, IOutcome outcome)
    {
        switch (outcome)
        {
            case Acquired acquired when client.LongestHold(acquired.Operation) is { } longest:
                _until[(client, acquired.Operation)] = client.Now + longest;
                break;
            case Lost { Reason: LossReason.HeldTooLong } lost:
                World.Probes.Hit(LogProbe.LockWasHeldTooLong);
                if (!_until.TryGetValue((client, lost.Operation), out var until) || client.Now < until)
                    throw Broken($"{client.Id} is told that it has held operation {lost.Operation} for too long, which it has not");
                break;
        }
    }

    public override void Ticked(ClientProcess client)
    {
        foreach (var hold in client.Holds)
        {
            if (_until.TryGetValue((client, hold.Operation), out var until) && client.Now >= until)
                throw Broken($"{client.Id} still believes to hold operation {hold.Operation}, {client.Now - until} beyond the time it "
                    + "requested");
        }
    }
}

/// <summary>L17: an owner that has lost a lock is granted none of the locks that it was waiting for.</summary>
internal sealed class LosersGetNothing(Watch watch) : LogChecker(watch)
{
    private readonly HashSet<(ClientProcess Client, long Operation)> _forfeited = [];

    public override string Id => "L17";

    public override void OnOutcome(ClientProcess client, IOutcome outcome)
    {
        if (outcome is Acquired acquired && _forfeited.Contains((client, acquired.Operation)))
            throw Broken($"{client.Id} gets operation {acquired.Operation}, for which an owner waited that has lost a lock since");
        if (outcome is not Lost lost || !client.Open.TryGetValue(lost.Operation, out var request) || request.OwnerId == 0)
            return;

        // An acquire made in the call that detects the loss comes after the loss. The API ties it to a session with AcquireTerms.Within.
        var held = client.Holds.Select(h => h.Operation).ToHashSet();
        foreach (var (waiting, _) in client.Open
            .Where(o => o.Value.OwnerId == request.OwnerId && o.Key != client.Asking && !held.Contains(o.Key)))
            _forfeited.Add((client, waiting));
    }
}
