using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Client;

/// <summary>
/// Holds a client's commands for state machines back until they may leave. They must not fill the session's window, which its locks need
/// too. A state machine that the leader calls busy gets fewer at once. Not thread-safe.
/// </summary>
internal sealed class CommandQueues(ClientSettings settings)
{
    // The limit of a slow state machine rises by one for this many results. Another's rises with each, and so doubles in a round trip.
    private const double ResultsToRise = 16;

    // Only state machines with commands that wait or are in flight.
    private readonly SortedDictionary<string, Queue> _queues = new(StringComparer.Ordinal);
    private int _inFlight;

    private sealed class Queue(double limit)
    {
        /// <summary>By the number of the operation, so a refused command keeps its place.</summary>
        public SortedDictionary<long, ClientOperation> Waiting { get; } = [];

        public int InFlight { get; set; }

        public double Limit { get; set; } = limit;

        public TimeSpan NotBefore { get; set; }

        /// <summary>Whether a command in flight has ended, other than by a refusal as too many.</summary>
        public bool HasEnded { get; set; }

        /// <summary>
        /// Whether it has refused a command after that. Earlier refusals say nothing about its speed, because a state machine refuses all
        /// commands while it starts, as each map does at its first write.
        /// </summary>
        public bool IsSlow { get; set; }
    }

    private int MaxInFlight => Math.Max(1, 3 * settings.MaxUnanswered / 4);

    // One that does not answer must leave room for the others.
    private int MaxOfOne => Math.Max(1, settings.MaxUnanswered / 2);

    /// <summary>Adds a command that is not in flight.</summary>
    public void Add(ClientOperation command)
    {
        if (!_queues.TryGetValue(NameOf(command), out var queue))
            _queues.Add(NameOf(command), queue = new Queue(MaxOfOne));
        queue.Waiting.Add(command.Id, command);
    }

    /// <summary>Takes the next command that may leave, of the state machine with the fewest in flight; null if there is none.</summary>
    public ClientOperation? TakeNext(TimeSpan now)
    {
        if (_queues.Count == 0 || _inFlight >= MaxInFlight)
            return null;
        var queue = _queues.Values.Where(q => q.Waiting.Count > 0 && q.InFlight < q.Limit && now >= q.NotBefore).MinBy(q => q.InFlight);
        if (queue?.Waiting.First().Value is not { } next)
            return null;
        queue.Waiting.Remove(next.Id);
        (queue.InFlight, _inFlight) = (queue.InFlight + 1, _inFlight + 1);
        return next;
    }

    /// <summary>A command in flight was refused as too many, and waits again.</summary>
    public void Refuse(TimeSpan now, ClientOperation command)
    {
        var queue = _queues[NameOf(command)];
        (queue.InFlight, _inFlight) = (queue.InFlight - 1, _inFlight - 1);
        (queue.Limit, queue.IsSlow) = (Math.Max(1, queue.InFlight), queue.HasEnded);
        if (queue.InFlight == 0)
            queue.NotBefore = now + settings.MinBackoff;
        queue.Waiting.Add(command.Id, command);
    }

    /// <summary>Removes a command, whether it waits or is in flight.</summary>
    public void Remove(ClientOperation command)
    {
        var queue = _queues[NameOf(command)];
        if (!queue.Waiting.Remove(command.Id))
            (queue.InFlight, _inFlight, queue.Limit, queue.HasEnded) = (queue.InFlight - 1, _inFlight - 1, Raised(queue), true);
        Invariant.Require(queue.InFlight >= 0 && queue.InFlight <= _inFlight, "Each command in flight is counted once.");
        if (queue.InFlight == 0 && queue.Waiting.Count == 0)
            _queues.Remove(NameOf(command));
    }

    private double Raised(Queue queue) => Math.Min(MaxOfOne, queue.Limit + (queue.IsSlow ? 1 / ResultsToRise : 1));

    private static string NameOf(ClientOperation command) => ((ApplyCommand)command.Body).StateMachine;
}
