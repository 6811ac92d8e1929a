using Akka.Consensus.Inspection;
using Akka.Consensus.Locks;

namespace Akka.Consensus.WebConsole;

/// <summary>The actions on locks and sessions.</summary>
internal static class LockActions
{
    private const string Fencing = "Its process keeps running until it is notified. Until then, only fencing tokens protect the resource.";
    private const string NoChange = "This request has changed nothing.";
    private const int MaxNamed = 3;

    public static async Task<Plan> ForceReleaseAsync(IReplicatedLocks locks, string name, string token)
    {
        var details = await locks.DescribeAsync(name).ConfigureAwait(false);
        var changed = new OperationRefusedException(
            $"The holder has changed. The grant of '{name}' with token {token} has already been released or force-released. {NoChange}");
        var holder = details.Holders.FirstOrDefault(h => $"{h.Token}" == token) ?? throw changed;

        // An owner loses all its holds of the lock.
        var lost = details.Holders.Where(h => h == holder || (h.Owner > 0 && OwnerOf(h) == OwnerOf(holder))).ToList();
        var delay = lost.Max(h => h.Delay) is { Ticks: > 0 } longest
            ? $" Its lock delay keeps the lock from others for {Words.Of(longest)}, unless you end the delay on the lock's page."
            : "";
        return new Plan("Force-release",
        [
            $"{Words.Who(holder)} loses '{name}', which it has held for {Words.AgeOf(holder)} with token {token}. It also loses the locks "
                + $"that it got together with this one, and its owner's places in queues.{delay}",
            Fencing,
            Afterwards(details, lost, isDelayed: delay.Length > 0 || details.KeptBack.Count > 0),
        ], async by => await locks.ForceReleaseAsync(name, holder.Token!.Value, by).ConfigureAwait(false)
            ? $"'{name}' was force-released from {Words.Who(holder)}.{delay}"
            : throw changed);
    }

    public static async Task<Plan> EndDelayAsync(IReplicatedLocks locks, string name, string token)
    {
        var details = await locks.DescribeAsync(name).ConfigureAwait(false);
        var ended = new OperationRefusedException($"'{name}' has no lock delay for token {token}. It may already have ended. {NoChange}");
        var kept = details.KeptBack.FirstOrDefault(k => $"{k.Token}" == token) ?? throw ended;
        var early = kept.Remaining is { } left ? $", {Words.Of(left)} early" : "";
        return new Plan("End the delay",
        [
            $"The lock delay of {Words.Of(kept.Delay)} on '{name}' ends now{early}. {Words.Process(kept.Client)} asked for it, so that "
                + "its work has stopped before the next holder begins.",
            "If that work still runs, only fencing tokens protect the resource.",
            Afterwards(details, lost: [], isDelayed: details.KeptBack.Count > 1),
        ], async by => await locks.EndDelayAsync(name, kept.Token, by).ConfigureAwait(false)
            ? $"The lock delay on '{name}' has ended."
            : throw ended);
    }

    public static async Task<Plan> EndSessionAsync(IReplicatedLocks locks, long number, string client)
    {
        var ended = new OperationRefusedException($"Session {number} of that client has already expired or been closed. {NoChange}");

        // After a restore, another client's session may have the same number.
        var open = await ((ReplicatedLocks)locks).ListSessionsAsync(withExamples: true, timeout: null, default).ConfigureAwait(false);
        var session = open.FirstOrDefault(s => s.Session == number && s.Client == client) ?? throw ended;
        var delays = await DescribeDelaysAsync(locks, session).ConfigureAwait(false);
        return new Plan("End session",
        [
            $"{session.Node ?? Words.Process(session.Client)} loses session {number}, and with it all its locks, leases and "
                + $"places in queues: {session.Requests} at present." + (session.Examples is [] ? "" : $" It {Words.RequestsOf(session)}."),
            .. delays,
            Fencing,
            "Its next request opens a new session.",
        ], async by => await EndAsync(by).ConfigureAwait(false)
            ? string.Join(' ', [$"Session {number} was closed.", .. delays])
            : throw ended);

        async Task<bool> EndAsync(string by)
        {
            try
            {
                return await locks.EndSessionAsync(number, by).ConfigureAwait(false);
            }
            catch (ConsensusUnavailableException)
            {
                // The console's own session gets no answer when it has ended itself.
                if ((await locks.ListSessionsAsync().ConfigureAwait(false)).Any(s => s.Session == number))
                    throw;
                return true;
            }
        }
    }

    /// <summary>A session lists only a few of its locks, but those with a delay first.</summary>
    private static async Task<List<string>> DescribeDelaysAsync(IReplicatedLocks locks, SessionStatus session)
    {
        var names = session.Examples.Where(request => request.IsHeld).Select(request => request.Name).Distinct();
        var held = await Task.WhenAll(names.Select(name => locks.DescribeAsync(name))).ConfigureAwait(false);
        List<string> delays =
        [
            .. from details in held
               let delay = details.Holders.Where(h => h.Request.Session.Value == session.Session).Max(h => (TimeSpan?)h.Delay)
               where delay > TimeSpan.Zero
               select $"A lock delay keeps '{details.Name}' from others for {Words.Of(delay)}, unless you end it on the lock's page.",
        ];
        return delays.Count > 0 && session.Requests > session.Examples.Count ? [.. delays, "Further locks may have delays too."] : delays;
    }

    private static (long Session, long Owner) OwnerOf(ClaimStatus claim) => (claim.Request.Session.Value, claim.Owner);

    /// <summary>Who has the lock, and who waits for it, when some of its holders have lost it.</summary>
    private static string Afterwards(LockDetails details, List<ClaimStatus> lost, bool isDelayed)
    {
        var others = details.Holding - lost.Count;
        var names = string.Join(", ", details.Holders.Except(lost).Take(MaxNamed).Select(Words.Who)) + (others > MaxNamed ? ", ..." : "");
        var holders = others > 0 ? $"The lock is still held by {Words.Count(others, "other holder")}: {names}. " : "";

        // An owner that loses a lock also loses its places in the queue.
        var withdrawn = details.Waiters.Where(w => w.Owner > 0 && lost.Exists(h => OwnerOf(h) == OwnerOf(w))).ToList();
        if (details.Waiters.Except(withdrawn).FirstOrDefault() is not { } next)
            return $"{holders}No other requests are waiting for the lock.";
        var first = $"{Words.Who(next)} is the first of {Words.Count(details.Waiting - withdrawn.Count, "waiter")}";
        return isDelayed ? $"{holders}{first}, and keeps waiting while a lock delay is in effect."
            : others > 0 ? $"{holders}{first}, and keeps waiting unless it can share the lock with them."
            : $"{first}, and is next.";
    }
}
