using System.Globalization;
using System.Text.RegularExpressions;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Simulation.Checks;

namespace Akka.Consensus.Simulation.Log.Checks;

/// <summary>
/// L15: the table's view of a lock matches its owners' requests in every field, tokens are the next numbers in order, and every answer is
/// true.
/// </summary>
internal sealed partial class TableIsExact(Watch watch) : LogChecker(watch)
{
    private readonly HashSet<RequestId> _answered = [];
    private readonly Dictionary<RequestId, string?> _notes = [];
    private long _lastNumber;

    public override string Id => "L15";

    public override void Chosen(LockStep step)
    {
        var locks = Watch.Locks.Table.Locks;
        foreach (var name in step.Reference.Held.Union(step.Reference.Awaited))
        {
            Compare(step, name, step.Reference.Holders(name), [.. locks.HoldersOf(name)]);
            Compare(step, name, step.Reference.Waiting(name), [.. locks.WaitingFor(name)]);
        }

        JudgeTokens(step);
        foreach (var answer in step.Answers)
            Judge(step, answer);
    }

    private void Compare(LockStep step, string name, IReadOnlyList<ReferenceClaim> expected, List<ClaimView> found)
    {
        var isSame = expected.Count == found.Count && expected.Select((claim, i) => IsSame(name, claim, found[i])).All(same => same);
        if (!isSame)
            throw Broken($"after {step.Index} {step.Command}, the table says of {name}: {string.Join(", ", found)}; "
                + $"asked for was {string.Join(", ", expected.Select(c => $"{c.Owner} {c.Request}"))}");
    }

    private static bool IsSame(string name, ReferenceClaim claim, ClaimView view)
    {
        var (request, demand) = (claim.Request, claim.Demand(name));
        return view.Owner == claim.Owner && view.OwnerId == request.OwnerId && view.Mode == demand.Mode && view.Count == demand.Count
            && view.Value == request.Value && view.Token.Value > 0 == claim.IsHeld;
    }

    /// <summary>
    /// Each grant of something that its owner does not hold yet uses one number: the index of its entry, or the next free number.
    /// </summary>
    private void JudgeTokens(LockStep step)
    {
        var granted = new SortedSet<long>();
        var (word, locks) = WordOf(step);
        foreach (var (name, state) in step.After)
        {
            foreach (var holder in state.Holders)
            {
                var before = step.Before.GetValueOrDefault(name);
                if (before is null || !before.Holders.Any(b => b.Token == holder.Token && IsOfOneOwner(b, holder)))
                    granted.Add(holder.Token.Value);
                if (before?.Of(holder.Owner) is null && (locks.Contains(name) || !_notes.ContainsKey(holder.Owner)))
                    _notes[holder.Owner] = locks.Contains(name) ? word : null;
            }
        }

        foreach (var token in granted)
        {
            _lastNumber = Math.Max(_lastNumber + 1, step.Index.Value);
            if (token != _lastNumber)
                throw Broken($"{step.Index} {step.Command} grants with {string.Join(", ", granted)}, where {_lastNumber} was the next "
                    + "number");
        }
    }

    /// <summary>The note of a release, and the locks whose next holders receive it.</summary>
    private static (string? Word, List<string> Locks) WordOf(LockStep step) =>
        step.Command is SessionRequest { Body: Release release } request
        ? (release.Note, [.. step.Before.Where(b => b.Value.Of(new RequestId(request.Session, release.Sequence)) is not null)
            .Select(b => b.Key)])
        : (null, []);

    private static bool IsOfOneOwner(ClaimView one, ClaimView other) =>
        one.Owner == other.Owner || (one.OwnerId > 0 && one.OwnerId == other.OwnerId && one.Owner.Session == other.Owner.Session);

    private void Judge(LockStep step, SessionAnswer answer)
    {
        var owner = new RequestId(answer.Session, answer.Sequence);
        var isOwn = step.Command is SessionRequest own && own.Session == answer.Session && own.Sequence == answer.Sequence;
        if (isOwn && !_answered.Add(owner))
            return; // a retry: M4 compares it with the first answer
        var isTrue = answer.Answer switch
        {
            Granted granted => IsTrue(step, owner, granted),
            Revoked revoked => step.Command is SessionRequest { Body: ForceRelease force } && force.By == revoked.By,
            Queued queued => queued.Position == PlaceOf(step, owner),
            CommandResult => true, // M8 checks the result
            Deadlock deadlock => IsCycle(step, owner, deadlock.Cycle),
            var whole => step.Expected.Any(e => e.Request == owner && ContentHash.Of(e.Whole) == ContentHash.Of(whole)),
        };
        if (!isTrue)
            throw Broken($"{step.Index} {step.Command} is answered by {answer}; expected {string.Join(", ", step.Expected)}");
    }

    private bool IsTrue(LockStep step, RequestId owner, Granted granted)
    {
        // A cancel that arrives after the grant is answered with the acquire's grant.
        if (step.Command is SessionRequest { Body: CancelAcquire cancel } request
            && owner == new RequestId(request.Session, request.Sequence))
            owner = owner with { Sequence = cancel.Sequence };
        var claim = step.Reference.Held.SelectMany(step.Reference.Holders).FirstOrDefault(c => c.Owner == owner);
        return claim is not null && (granted.Note == _notes[owner] || (granted.Note is null && step.Reference.MayLackRoom(owner.Session)))
            && claim.Request.Demands.Select(d => step.After[d.Name].Of(owner)?.Token)
            .SequenceEqual(granted.Others.Prepend(granted.Token).Select(t => (FencingToken?)t));
    }

    private static int PlaceOf(LockStep step, RequestId owner) => step.Reference.Awaited.Max(name =>
    {
        var line = step.Reference.Waiting(name).Select(w => w.Owner).ToList();
        return line.IndexOf(owner) + 1;
    });

    /// <summary>
    /// Whether each owner in the cycle waits for the next one, from the refused request back to it. The request may be queued ahead of
    /// others, because its owner may already hold part of a lock. Only the beginning of a long cycle is reported. Two sessions of one
    /// client may have requests with the same number, and either may be meant.
    /// </summary>
    private bool IsCycle(LockStep step, RequestId refused, string told)
    {
        var first = new ReferenceClaim(refused, (Acquire)((SessionRequest)step.Command).Body);
        return step.Reference.IsTrueWith(first, () => IsCycle(step, first, told));
    }

    private bool IsCycle(LockStep step, ReferenceClaim first, string told)
    {
        List<ReferenceClaim>? reached = null;
        foreach (var words in told.Split("; "))
        {
            if (words.StartsWith("and ", StringComparison.Ordinal))
                return true;
            if (Waits().Match(words) is not { Success: true } match)
                return false;
            var name = match.Groups["lock"].Value;
            var waiters = reached is null
                ? Own(step, first) : reached.SelectMany(c => Own(step, c)).Where(c => !c.IsHeld);
            reached = [.. waiters.Where(w => w.Wants(name) && NameOf(w) == match.Groups["waiter"].Value)
                .SelectMany(w => step.Reference.WaitedFor(w, name)).Where(c => NameOf(c) == match.Groups["next"].Value).Distinct()];
            if (reached.Count == 0)
                return false;
        }

        return reached!.Exists(c => c.IsOf(first));
    }

    /// <summary>All claims of an owner.</summary>
    private static IEnumerable<ReferenceClaim> Own(LockStep step, ReferenceClaim claim) =>
        step.Reference.Held.SelectMany(step.Reference.Holders)
        .Concat(step.Reference.Awaited.SelectMany(step.Reference.Waiting)).Where(c => c.IsOf(claim)).Distinct();

    private string NameOf(ReferenceClaim claim)
    {
        var (kind, number) = claim.Request.OwnerId > 0 ? ("owner", claim.Request.OwnerId) : ("request", claim.Owner.Sequence);
        return string.Create(CultureInfo.InvariantCulture, $"{kind} {number} of {Watch.Locks.Sessions.ClientOf(claim.Owner.Session)}");
    }

    [GeneratedRegex("^(?<waiter>.+) waits for '(?<lock>.+)', which needs (?<next>.+)$")]
    private static partial Regex Waits();
}
