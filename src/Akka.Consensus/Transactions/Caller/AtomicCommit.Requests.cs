using System.Collections.Immutable;
using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Client;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Backpressure;
using Akka.Consensus.Core.AtomicCommit.Requests;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Transactions.Runtime;

namespace Akka.Consensus.Transactions;

/// <summary>What all attempts of a call have in common.</summary>
internal sealed record CallerRequest(TransactionId Id, RequestTag Tag, ImmutableArray<string> Participants,
    IReadOnlyList<Operation> Operations, TransactionOptions Options);

// Carries out the steps of an Execution.
public sealed partial class AtomicCommit
{
    private readonly SharedCallerState _state;
    private readonly SharedAdmission _admission;
    private readonly ReceiptLookups _lookups;
    private readonly ActiveCalls _calls;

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
        var tag = NewTag(id, digest: 0, isRepeatable: true);
        var request = new CallerRequest(new TransactionId(id), tag, [entity], Operations: [], new TransactionOptions());
        return FindOutcomeAsync(request, timeout, cancellationToken);
    }

    internal RequestTag NewTag(string id, ulong digest, bool isRepeatable) =>
        _state.NewTag(RequestTags.KeyOf(id), digest, isRepeatable) with
        {
            LongId = id.Length > AttemptIds.MaxPrefix ? new TransactionId(id) : null,
        };

    internal async Task<TransactionOutcome> ExecuteAsync(CallerRequest request, TimeSpan timeout, Action<InDoubt> begun,
        RequestTrace? trace, CancellationToken cancellationToken)
    {
        using var call = _calls.Add(request.Id, request.Options.Protocol, request.Participants);
        var execution = NewExecution(request, timeout);
        var step = execution.Start(Clock.Now);
        InDoubt? latest = null;
        while (step is Step.Attempt next)
        {
            await Task.Delay(next.Delay, cancellationToken).ConfigureAwait(false);
            var admission = _admission.EnterAsync(execution.NewTicket(request.Participants), cancellationToken);
            if (!admission.IsCompleted)
                trace?.Begin("admission");
            var verdict = await admission.ConfigureAwait(false) ?? throw SystemTermination.Failure;
            step = verdict.Refusal is null
                ? await AttemptAsync(next, verdict.Ticket).ConfigureAwait(false)
                : execution.OnRefusal(Clock.Now, verdict);
            (call.IsAttempting, call.Attempt) = (false, null);
            if (step is Step.Diagnose or Step.Lookup)
                trace?.Begin("lookup");
            step = await InquireAsync(request, execution, step, cancellationToken).ConfigureAwait(false);
            trace?.End();
        }

        return step is Step.InDoubt { OwnAbort: { } own }
            ? new InDoubt(latest?.Transaction, request) { OwnAbort = own }
            : OutcomeOf(request, step) ?? latest!;

        async Task<Step> AttemptAsync(Step.Attempt next, Ticket ticket)
        {
            Transaction? attempt = null;
            trace?.BeginAttempt();
            call.IsAttempting = true;
            try
            {
                var taken = await TakeSerialAsync(request, execution, cancellationToken).ConfigureAwait(false);
                call.Attempt = attempt = Place(AttemptIdOf(request, isFirst: latest is null), request.Participants, request.Options, taken);
                begun(latest = new InDoubt(attempt, request));
                var reply = await RunAttemptAsync(attempt, request, next, execution, trace?.Parent, cancellationToken)
                    .ConfigureAwait(false);
                trace?.EndAttempt(attempt, reply);
                _state.Observe(reply);
                _admission.Finish(ticket, attempt, reply);
                return execution.OnOutcome(Clock.Now, attempt, reply);
            }
            catch (OperationCanceledException) when (attempt is not null)
            {
                _ = FinishWhenDecidedAsync(ticket, attempt);
                throw;
            }
            catch
            {
                _admission.Leave(ticket);
                throw;
            }
        }
    }

    internal async Task<TransactionOutcome?> FindOutcomeAsync(CallerRequest request, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var execution = NewExecution(request, Durations.Answer(timeout, _requests.Settings.RequestTimeout, nameof(timeout)));
        var step = await InquireAsync(request, execution, execution.Find(Clock.Now), cancellationToken).ConfigureAwait(false);
        return step is Step.NotFound ? null : OutcomeOf(request, step) ?? throw new ConsensusUnavailableException(
            $"The outcome of {request.Id} is not known. An attempt is undecided, or a participant did not respond in time. Ask again.");
    }

    /// <summary>
    /// A cancelled attempt goes on, so it keeps its slots, and its outcome counts. Otherwise callers that give up early would pass every
    /// limit. Unlike a repeat of the attempt, a question cannot begin it after its caller has left.
    /// </summary>
    private async Task FinishWhenDecidedAsync(Ticket ticket, Transaction attempt)
    {
        var asked = _requests.AskAsync(To(attempt.Coordinator), (client, number) => new Ask(client, number, attempt),
            Settings.SlotLifetime, CancellationToken.None);
        await ((Task)asked).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _admission.Finish(ticket, attempt, asked.IsCompletedSuccessfully ? await asked.ConfigureAwait(false) : null);
    }

    private async Task<(bool HasResponded, ParticipantFault? Fault)> ProbeAsync(ProbeDue probe) =>
        await _lookups.AskAsync(probe.Participant, probe.Question, CancellationToken.None).ConfigureAwait(false) is not null
            ? (true, null)
            : (false, (await _faults.FindAsync([probe.Participant]).ConfigureAwait(false)).FirstOrDefault());

    private static TransactionId AttemptIdOf(CallerRequest request, bool isFirst) =>
        isFirst && !request.Tag.IsRepeatable ? request.Id : AttemptIds.Of(request.Id, Random.Shared.NextInt64());

    private Execution NewExecution(CallerRequest request, TimeSpan timeout) =>
        new(request.Tag, Deadline.After(Clock.Now, timeout), Settings) { IgnoresDigest = request.Operations.Count == 0 };

    private Task<SerialTaken> FetchSerialsAsync() => TakeSerialAsync("The transaction", isBlock: true, CancellationToken.None);

    private async ValueTask<SerialTaken> TakeSerialAsync(CallerRequest request, Execution execution, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                return await _state.TakeSerialAsync(Settings.MinQuestionTime, cancellationToken).ConfigureAwait(false);
            }
            catch (Exception silent) when (silent is TimeoutException or ConsensusUnavailableException)
            {
                if (execution.Remaining(Clock.Now) == TimeSpan.Zero)
                {
                    var cause = (silent as ConsensusUnavailableException)?.Message
                        ?? $"Transaction {request.Id} was not started. None of the voters {string.Join(", ", Voters)} responded in time.";
                    throw new ConsensusUnavailableException(request.Tag.IsRepeatable ? $"{cause} {Execution.OnlyThisCall}" : cause);
                }

                if (silent is ConsensusUnavailableException)
                    await Task.Delay(Settings.RetryInterval, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private async Task<Core.IReply?> RunAttemptAsync(Transaction attempt, CallerRequest request, Step.Attempt step, Execution execution,
        string? traceParent, CancellationToken cancellationToken)
    {
        var isSent = false;
        try
        {
            return await _requests.AskAsync((client, number) =>
            {
                isSent = true;
                var run = step.ToRun(client, number, attempt, request.Operations, execution.Remaining(Clock.Now));
                return QuestionsAbout(attempt, traceParent is null ? run : run with { TraceParent = traceParent });
            }, execution.AnswerTimeout(Clock.Now), cancellationToken).ConfigureAwait(false);
        }
        catch (Exception unanswered) when (isSent && IsUnanswered(unanswered))
        {
            return null;
        }
    }

    private async ValueTask<Step> InquireAsync(CallerRequest request, Execution execution, Step step, CancellationToken cancellationToken)
    {
        if (step is Step.Diagnose(var attempt))
        {
            var found = await FindFaultsAsync(attempt, cancellationToken).ConfigureAwait(false);
            step = execution.OnDiagnosis(Clock.Now, attempt.Participants, found);
        }

        while (true)
        {
            if (step is Step.Await(var silent))
            {
                await _admission.AwaitAsync(execution.NewTicket([request.Participants[silent]]), cancellationToken).ConfigureAwait(false);
                step = execution.Find(Clock.Now);
            }

            if (step is not Step.Lookup lookup)
                return step;
            var reports = await _lookups.AskAsync(request.Participants, lookup, cancellationToken).ConfigureAwait(false);
            _state.Observe(lookup.Key, reports);
            step = execution.OnReceipts(_system.WhenTerminated.IsCompleted ? TimeSpan.MaxValue : Clock.Now, reports);
        }
    }

    private TransactionOutcome? OutcomeOf(CallerRequest request, Step step) => step switch
    {
        Step.Committed commit => new Committed { Results = new TransactionResults(_system, request.Participants, commit.Results) },
        Step.Aborted aborted => TransactionResults.AbortOf(_system, aborted.Abort, request.Participants),
        Step.Forgotten => new Forgotten(request.Id),
        Step.Mismatch mismatch =>
            throw TransactionIdReusedException.Of(request.Id, OutcomeOf(request, mismatch.First)!, request.Participants),
        _ => null,
    };
}
