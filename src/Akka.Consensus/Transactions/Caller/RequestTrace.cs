using System.Diagnostics;
using System.Text.Json;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Telemetry;

namespace Akka.Consensus.Transactions;

/// <summary>The activity of one call of <see cref="IAtomicTransaction.ExecuteAsync"/>, with a child for each step.</summary>
internal sealed class RequestTrace(Activity call)
{
    public const string Name = "akka.consensus.transaction";

    private Activity? _step;
    private int _attempts;

    /// <summary>The W3C context of the present step, for the participants; null if it is not traced.</summary>
    public string? Parent => _step is { IdFormat: ActivityIdFormat.W3C } ? _step.Id : null;

    /// <summary>Runs a call, and passes it null if nothing listens.</summary>
    public static Task<TransactionOutcome> RunAsync(CallerRequest request, Func<RequestTrace?, Task<TransactionOutcome>> run) =>
        Spans.HasListeners && Spans.Start(Name, parent: default) is { } call ? new RequestTrace(call).RunAsync(run, request) : run(null);

    public static string TagOf(Enum value) => JsonNamingPolicy.SnakeCaseLower.ConvertName(value.ToString());

    /// <summary>Begins a step, which ends the one before.</summary>
    public void Begin(string step, ActivityKind kind = ActivityKind.Internal)
    {
        End();
        _step = Spans.Start($"{Name}.{step}", call.Context, kind);
    }

    public void BeginAttempt()
    {
        Begin("attempt", ActivityKind.Client);
        _attempts++;
    }

    public void EndAttempt(Transaction attempt, IReply? reply)
    {
        _step?.SetTag("transaction.attempt_id", attempt.Id.Value).SetTag("transaction.coordinator", attempt.Coordinator.Value);
        if (reply is Outcome { Decision: { } decision } outcome)
            _step?.SetTag("transaction.decision", TagOf(decision)).SetTag("transaction.reason", outcome.Reason);
        End();
    }

    public void End()
    {
        Spans.Stop(_step);
        _step = null;
    }

    private async Task<TransactionOutcome> RunAsync(Func<RequestTrace?, Task<TransactionOutcome>> run, CallerRequest request)
    {
        call.SetTag("transaction.id", request.Id.Value);
        var (label, isError) = ("failed", true);
        try
        {
            var outcome = await run(this).ConfigureAwait(false);
            label = outcome.Label;
            isError = outcome is not (Committed or Aborted { Kind: AbortKind.Refused or AbortKind.PreconditionFailed });
            if (outcome is Aborted aborted)
            {
                call.SetTag("transaction.abort_kind", TagOf(aborted.Kind)).SetTag("transaction.reason", aborted.Reason)
                    .SetTag("transaction.participant", aborted.Participant);
            }

            return outcome;
        }
        catch (OperationCanceledException)
        {
            (label, isError) = ("cancelled", false);
            throw;
        }
        catch (Exception failure)
        {
            call.SetTag("error.type", failure.GetType().FullName);
            throw;
        }
        finally
        {
            End();
            call.SetTag("transaction.outcome", label).SetTag("transaction.attempts", _attempts);
            if (isError)
                call.SetStatus(ActivityStatusCode.Error, label);
            Spans.Stop(call);
        }
    }
}
