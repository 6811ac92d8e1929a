using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Client;

/// <summary>A request was answered.</summary>
internal sealed record Replied(IReply Reply) : IOutcome;

/// <summary>A request was not answered in time.</summary>
/// <param name="Number">The request.</param>
/// <param name="WasOverloaded">Whether the nodes last replied that they were overloaded.</param>
internal sealed record NotReplied(long Number, bool WasOverloaded) : IOutcome;

/// <summary>A request and its target.</summary>
/// <param name="To">The target; <see cref="LockClient.AnyNode"/> as its node for any node.</param>
/// <param name="Request">The request.</param>
internal readonly record struct RequestTarget(RoleAddress To, NumberedRequest Request);

/// <summary>
/// Sends idempotent requests. Resends a request until it is answered, and tries its alternative targets in turn. Not thread-safe.
/// </summary>
internal class RequestClient(ClientSettings settings)
{
    // One message may be lost. A target that leaves two unanswered counts as silent.
    private const int MaxUnanswered = 2;

    // Thousands of calls may wait for a participant. Their repeats together must not overload the cluster.
    private const int PatientRepeatsPerInterval = 16;

    // The longest pause of a patient request that is not held back by the others, in retry intervals.
    private const int MaxPause = 8;

    // A coordinator forgets a waiting request after 30 s.
    private static readonly TimeSpan MaxDeferral = TimeSpan.FromSeconds(20);

    private readonly SortedDictionary<long, Pending> _pending = [];
    private readonly RepeatBudget _budget = new(2 * PatientRepeatsPerInterval, settings.RetryInterval / PatientRepeatsPerInterval);

    private sealed class Pending(IReadOnlyList<RequestTarget> questions, TimeSpan askedAt, TimeSpan deadline)
    {
        private int _turn;

        public TimeSpan AskedAt => askedAt;

        public TimeSpan Deadline => deadline;

        public RequestTarget Current => questions[_turn];

        public TimeSpan SentAt { get; set; }

        public int Unanswered { get; set; }

        public bool WasOverloaded { get; set; }

        /// <summary>Whether a participant is the likely cause of the delay, so that a repeat will hardly help.</summary>
        public bool IsPatient => (Unanswered == 0 && !WasOverloaded) || Current.Request is AtomicCommit.Requests.GetReceipt;

        public void AskNext() => (_turn, Unanswered) = ((_turn + 1) % questions.Count, 0);
    }

    /// <summary>The number of unanswered requests.</summary>
    public int Count => _pending.Count;

    /// <summary>Sends a request.</summary>
    /// <param name="now">The time on the client's monotonic clock.</param>
    /// <param name="questions">
    /// The targets, each with its request. The first is asked first. When a target leaves two requests unanswered, the next one is asked;
    /// after the last, the first again. All requests must have the same, unique number.
    /// </param>
    /// <param name="timeout">How long to wait for an answer.</param>
    /// <param name="effects">Receives the effects.</param>
    public void Ask(TimeSpan now, IReadOnlyList<RequestTarget> questions, TimeSpan timeout, Effects effects)
    {
        var pending = new Pending(questions, now, Deadline.After(now, timeout));
        _pending.Add(questions[0].Request.Number, pending);
        Send(now, pending, effects);
    }

    /// <summary>The application no longer waits for the answer.</summary>
    public void Cancel(long number) => _pending.Remove(number);

    /// <summary>Handles an answer.</summary>
    public void Receive(RoleAddress from, IMessage message, Effects effects)
    {
        if (message is Overloaded)
        {
            // The message does not say which request was refused, so it counts for all that this node was asked. An overloaded node is not
            // silent, so do not switch to another: while a transaction waits to begin, the others could only say that it has not begun.
            // Any node can assign a serial number, though.
            foreach (var pending in _pending.Values.Where(p => p.Current.To.Node == from.Node || p.Current.To.Node == LockClient.AnyNode))
                (pending.Unanswered, pending.WasOverloaded) = (pending.Current.Request is TakeSerial ? pending.Unanswered : 0, true);
        }
        else if (message is UnderWay underWay && _pending.TryGetValue(underWay.Number, out var heard))
        {
            (heard.Unanswered, heard.WasOverloaded) = (0, false);
        }
        else if (message is IReply reply && _pending.Remove(reply.Number, out var answered))
        {
            if (answered.SentAt > answered.AskedAt)
                _budget.Reward();
            effects.Tell(new Replied(reply));
        }
    }

    /// <summary>Handles the passage of time: deadlines and resends.</summary>
    public void Tick(TimeSpan now, Effects effects)
    {
        List<Pending> patient = [];
        foreach (var (number, pending) in _pending.ToList())
        {
            if (now >= pending.Deadline)
            {
                _pending.Remove(number);
                effects.Tell(new NotReplied(number, pending.WasOverloaded));
            }
            else if (now - pending.SentAt >= PauseOf(now, pending))
            {
                if (pending.IsPatient && now - pending.SentAt < MaxDeferral)
                    patient.Add(pending);
                else
                    Repeat(now, pending, effects);
            }
        }

        foreach (var pending in patient.OrderBy(p => p.SentAt).TakeWhile(_ => MayRepeat(now)))
            Repeat(now, pending, effects);
    }

    /// <summary>Whether one more patient request may be repeated now.</summary>
    protected virtual bool MayRepeat(TimeSpan now) => _budget.TryTake(now);

    /// <summary>Whether to switch to the next target after this number of unanswered requests.</summary>
    protected virtual bool IsSilent(int unanswered) => unanswered >= MaxUnanswered;

    private TimeSpan PauseOf(TimeSpan now, Pending pending) => settings.RetryInterval
        * (pending.IsPatient ? Math.Clamp((now - pending.AskedAt) / settings.RetryInterval / 4, 1, MaxPause) : 1);

    private void Repeat(TimeSpan now, Pending pending, Effects effects)
    {
        if (IsSilent(pending.Unanswered))
            pending.AskNext();
        Send(now, pending, effects);
    }

    private static void Send(TimeSpan now, Pending pending, Effects effects)
    {
        pending.SentAt = now;
        pending.Unanswered++;
        effects.Send(pending.Current.To, pending.Current.Request);
    }
}
