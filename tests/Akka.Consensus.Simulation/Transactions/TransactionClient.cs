using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Simulation.Transactions;

/// <summary>The outcome of a request.</summary>
/// <param name="Request">The request.</param>
/// <param name="Decision">The decision; null if another transaction has the id, or the outcome is forgotten.</param>
/// <param name="Reason">Why it was aborted.</param>
/// <param name="IsForgotten">Whether the outcome is forgotten.</param>
internal sealed record TransactionAnswer(TransactionRequest Request, Decision? Decision, string? Reason, bool IsForgotten = false)
    : IOutcome;

/// <summary>
/// The product's client, without a timeout. It sends a request as soon as it has obtained a serial number. It loses all state when it
/// crashes.
/// </summary>
internal sealed class TransactionClient(RequestClient requests) : IRole
{
    private readonly SortedDictionary<long, Asked> _pending = [];
    private readonly Effects _answers = new();

    private readonly record struct Asked(NumberedRequest Request, Func<SerialTaken, IReadOnlyList<RequestTarget>>? Then);

    /// <summary>The unanswered requests, in request order.</summary>
    public IEnumerable<NumberedRequest> Pending => _pending.Values.Select(a => a.Request);

    /// <summary>Sends a request.</summary>
    /// <param name="now">The time.</param>
    /// <param name="questions">The targets and their requests: see <see cref="RequestClient.Ask"/>.</param>
    /// <param name="effects">Collects the effects.</param>
    /// <param name="then">For a serial number request: creates the follow-up request that uses the number.</param>
    public void Ask(TimeSpan now, IReadOnlyList<RequestTarget> questions, Effects effects,
        Func<SerialTaken, IReadOnlyList<RequestTarget>>? then = null)
    {
        _pending.Add(questions[0].Request.Number, new Asked(questions[0].Request, then));
        requests.Ask(now, questions, TimeSpan.MaxValue, effects);
    }

    public void Recover(IEvent stored) => throw new InvariantException("a client stores nothing");

    public void Start(TimeSpan now, Effects effects)
    {
    }

    public Pace Pace => Pace.Busy;

    public void Tick(TimeSpan now, Effects effects) => requests.Tick(now, effects);

    public void Receive(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
    {
        requests.Receive(from, message, _answers);
        foreach (var reply in _answers.Items.Select(a => ((Replied)a.Outcome!).Reply).ToList())
        {
            _pending.Remove(reply.Number, out var asked);
            if (reply is SerialTaken taken)
                Ask(now, asked.Then!(taken), effects);
            else
                effects.Tell(AnswerOf((TransactionRequest)asked.Request, reply));
        }

        _answers.Clear();
    }

    private static TransactionAnswer AnswerOf(TransactionRequest request, IReply reply) => reply is Outcome outcome
        ? new TransactionAnswer(request, outcome.Decision, outcome.Reason)
        : new TransactionAnswer(request, null, null, reply is OutcomeForgotten);
}
