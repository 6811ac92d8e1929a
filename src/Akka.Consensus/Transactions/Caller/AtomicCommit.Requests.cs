using System.Collections.Immutable;
using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Requests;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Transactions;

/// <summary>What all attempts of a call have in common.</summary>
internal sealed record CallerRequest(TransactionId Id, RequestTag Tag, ImmutableArray<string> Participants,
    IReadOnlyList<Operation> Operations, TransactionOptions Options);

// Carries out the steps of an Execution.
public sealed partial class AtomicCommit
{
    private const int MaxIdPrefix = 100;

    private readonly SerialBlocks _serials;
    private readonly AttemptSlots _slots;

    internal RequestTags Tags { get; } = new();

    private CommitSettings Settings => _consensus.Settings.Commit;

    /// <inheritdoc/>
    public Task<TransactionOutcome?> FindOutcomeAsync(string id, IActorRef region, string entityId, TimeSpan timeout,
        CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(id);
        ArgumentNullException.ThrowIfNull(region);
        ArgumentException.ThrowIfNullOrEmpty(entityId);
        var entity = MovableParticipants.EntityOf(_system, region, entityId, Serialization.Unreadable.Packet);
        PlainText.Require(id, TransactionId.MaxLength, nameof(id));
        PlainText.Require(entity, Transaction.MaxNameLength, nameof(entityId));
        var request = new CallerRequest(new TransactionId(id), Tags.Create(id, []), [entity], Operations: [], new TransactionOptions());
        return FindOutcomeAsync(request, timeout, cancellationToken);
    }

    internal async Task<TransactionOutcome> ExecuteAsync(CallerRequest request, TimeSpan timeout, Action<InDoubt> begun,
        CancellationToken cancellationToken)
    {
        var execution = NewExecution(request, timeout);
        var step = execution.Start();
        Transaction? attempt = null;
        while (step is Step.Attempt next)
        {
            await Task.Delay(next.Delay, cancellationToken).ConfigureAwait(false);
            var (slot, refusal) = await _slots.EnterAsync(request.Participants, execution.Remaining(Clock.Now), cancellationToken)
                .ConfigureAwait(false);
            if (refusal is not null)
                return await RefuseAsync(request, refusal, cancellationToken).ConfigureAwait(false);
            Core.IReply? reply;
            using (slot)
            {
                attempt = await PlaceAttemptAsync(request, execution, cancellationToken).ConfigureAwait(false);
                begun(new InDoubt(attempt, request));
                reply = await RunAttemptAsync(attempt, request, next, execution.Remaining(Clock.Now), cancellationToken)
                    .ConfigureAwait(false);
            }

            if (reply is Outcome { Details: [_, ..] details })
            {
                Tags.Observe(details.Max(detail => detail.Timestamp));
            }
            else
            {
                _serials.Discard();
                if (await ExplainAsync(attempt, OutcomeOf(attempt, reply), cancellationToken).ConfigureAwait(false)
                    is Aborted { Kind: AbortKind.Failed } notAParticipant)
                    return notAParticipant;
            }

            step = await LookUpAsync(request, execution, execution.OnOutcome(Clock.Now, attempt, reply), cancellationToken)
                .ConfigureAwait(false);
        }

        return OutcomeOf(request, step) ?? new InDoubt(attempt!, request);
    }

    internal async Task<TransactionOutcome?> FindOutcomeAsync(CallerRequest request, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var execution = NewExecution(request, Durations.Answer(timeout, _requests.Settings.RequestTimeout, nameof(timeout)));
        var step = await LookUpAsync(request, execution, execution.Find(Clock.Now), cancellationToken).ConfigureAwait(false);
        return step is Step.NotFound ? null : OutcomeOf(request, step) ?? throw new ConsensusUnavailableException(
            $"The outcome of {request.Id} is not known. A participant is in doubt about it, or did not respond in time. Ask again.");
    }

    /// <summary>An earlier call may have committed the request, so it counts as aborted only after one brief lookup.</summary>
    private async Task<TransactionOutcome> RefuseAsync(CallerRequest request, Abort refusal, CancellationToken cancellationToken)
    {
        var execution = NewExecution(request, TimeSpan.Zero);
        var step = await LookUpAsync(request, execution, execution.OnAbort(Clock.Now, refusal), cancellationToken).ConfigureAwait(false);
        return OutcomeOf(request, step)
            ?? throw new ConsensusOverloadedException($"This call of {request.Id} did not run. {refusal.Reason}");
    }

    private Execution NewExecution(CallerRequest request, TimeSpan timeout) =>
        new(request.Tag, Deadline.After(Clock.Now, timeout), Settings) { IgnoresDigest = request.Operations.Count == 0 };

    private async Task<SerialTaken> FetchSerialsAsync()
    {
        var taken = await TakeSerialAsync("The transaction", isBlock: true, CancellationToken.None).ConfigureAwait(false);
        return taken.Following > 0 ? taken : throw new NotSupportedException(
            $"The voter {taken.Coordinator} runs a release before 0.6. Upgrade all members before you call ExecuteAsync.");
    }

    private async ValueTask<Transaction> PlaceAttemptAsync(CallerRequest request, Execution execution, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                var taken = await _serials.TakeAsync(4 * Settings.RetryInterval, cancellationToken).ConfigureAwait(false);

                // The caller's id is there for operators. The rest makes it unique.
                var prefix = request.Tag.IsRepeatable ? $"{PlainText.Shorten(request.Id.Value, MaxIdPrefix)}." : "";
                return Place(new TransactionId($"{prefix}{Random.Shared.NextInt64():x16}"), request.Participants, request.Options, taken);
            }
            catch (Exception silent) when (silent is TimeoutException or ConsensusUnavailableException)
            {
                if (execution.Remaining(Clock.Now) == TimeSpan.Zero)
                {
                    throw silent as ConsensusUnavailableException ?? new ConsensusUnavailableException(
                        $"Transaction {request.Id} was not started. None of the voters {string.Join(", ", Voters)} responded in time.");
                }

                if (silent is ConsensusUnavailableException)
                    await Task.Delay(Settings.RetryInterval, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private async Task<Core.IReply?> RunAttemptAsync(Transaction attempt, CallerRequest request, Step.Attempt step, TimeSpan timeout,
        CancellationToken cancellationToken)
    {
        var isSent = false;
        try
        {
            return await _requests.AskAsync((client, number) =>
            {
                isSent = true;
                var run = new Run(client, number, attempt, request.Operations, timeout);
                return QuestionsAbout(attempt, run with { Request = step.Request, MaxSilence = step.MaxSilence });
            }, Deadline.After(timeout, 2 * Settings.MaxAnswerDelay), cancellationToken).ConfigureAwait(false);
        }
        catch (Exception unanswered) when (isSent && IsUnanswered(unanswered))
        {
            return null;
        }
    }

    private async ValueTask<Step> LookUpAsync(CallerRequest request, Execution execution, Step step, CancellationToken cancellationToken)
    {
        while (step is Step.Lookup lookup)
        {
            var reports = await Task.WhenAll(request.Participants.Select(name => AskAsync(name, lookup))).ConfigureAwait(false);
            step = execution.OnReceipts(_system.WhenTerminated.IsCompleted ? TimeSpan.MaxValue : Clock.Now, reports);
        }

        return step;

        async Task<ReceiptReport?> AskAsync(string participant, Step.Lookup lookup)
        {
            try
            {
                var voters = Candidates();
                return await _requests.AskAsync((client, number) => [.. voters.Select(voter =>
                        new RequestTarget(To(voter), new GetReceipt(client, number, participant, request.Tag.Key, lookup.IsFenced)))],
                    lookup.Timeout, cancellationToken).ConfigureAwait(false) as ReceiptReport;
            }
            catch (Exception unanswered) when (IsUnanswered(unanswered))
            {
                await Task.Delay(Settings.RetryInterval, cancellationToken).ConfigureAwait(false);
                return null;
            }
        }
    }

    private TransactionOutcome? OutcomeOf(CallerRequest request, Step step) => step switch
    {
        Step.Committed commit => new Committed { Results = new TransactionResults(_system, request.Participants, commit.Results) },
        Step.Aborted aborted => Aborted.Of(aborted.Abort, request.Participants),
        Step.Forgotten => new Forgotten(request.Id),
        Step.Mismatch => throw new TransactionIdReusedException(
            $"The id {request.Id} was used before with other participants or operations. Nothing was done. Use a new id for a new request. "
            + "If this is the same request, let its operations serialize to the same bytes each time."),
        _ => null,
    };
}
