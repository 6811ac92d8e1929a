using System.Collections.Immutable;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Backpressure;
using Akka.Consensus.Core.AtomicCommit.Requests;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Simulation.Transactions.Requests;

/// <summary>
/// Carries out the steps of the product's <see cref="Execution"/> and <see cref="Admission"/>, as the API does. Its timestamps come from
/// its own clock, which may differ from the others by minutes. It loses its calls when it crashes.
/// </summary>
internal sealed class Caller(Shop shop, ClientId self, RequestCores cores) : IRole
{
    private readonly RequestClient _requests =
        cores.Others.NewRequests(new ClientSettings { RetryInterval = shop.Bank.Plan.ClientRetryInterval });

    private readonly Admission _admission = cores.NewAdmission(shop.Bank.Plan.Settings);
    private readonly Dictionary<Call, Ticket> _tickets = [];
    private readonly Dictionary<Call, Transaction> _running = [];
    private readonly Dictionary<Ticket, Action<Verdict>> _entering = [];
    private readonly SortedDictionary<long, (Call? Call, Action<IReply?> Then)> _continuations = [];
    private readonly PriorityQueue<Action, TimeSpan> _delayed = new();
    private readonly Effects _effects = new();
    private readonly CallerState _state = new();
    private TimeSpan _now;

    public List<Call> Pending { get; } = [];

    public Pace Pace => Pending.Count == 0 && _admission.IsIdle ? Pace.Idle : Pace.Busy;

    private CommitSettings Settings => shop.Bank.Plan.Settings;

    public void Begin(TimeSpan now, Call call, Effects effects)
    {
        _now = now;
        Pending.Add(call);
        var tag = _state.NewTag(now, call.Request.Key, call.Request.Digest, call.Request.IsRepeatable);
        var execution = cores.NewExecution(tag, Deadline.After(now, call.Timeout), Settings);
        if (call.Kind == CallKind.Commit)
            Commit(call);
        else
            Do(call, execution, call.Kind == CallKind.Execute ? execution.Start(now) : execution.Find(now));
        Continue(now, effects);
    }

    /// <summary>Stops waiting. An attempt that was sent goes on.</summary>
    public void Cancel(TimeSpan now, Call call, Effects effects)
    {
        _now = now;
        Pending.Remove(call);
        foreach (var (number, _) in _continuations.Where(waiting => waiting.Value.Call == call).ToList())
        {
            _continuations.Remove(number);
            _requests.Cancel(number);
        }

        if (_tickets.Remove(call, out var ticket))
        {
            _entering.Remove(ticket);
            if (_running.Remove(call, out var attempt))
            {
                Ask(call: null, attempt.Coordinator, (_, number) => new Ask(self, number, attempt), Settings.SlotLifetime,
                    reply => _admission.Finish(_now, ticket, attempt, reply, _effects));
            }
            else
            {
                _admission.Leave(now, ticket, _effects);
            }
        }

        Continue(now, effects);
    }

    public void Recover(IEvent stored) => throw new InvariantException("a client stores nothing");

    public void Start(TimeSpan now, Effects effects) => _now = now;

    public void Tick(TimeSpan now, Effects effects)
    {
        _now = now;
        while (_delayed.TryPeek(out _, out var due) && due <= now)
            _delayed.Dequeue()();
        _requests.Tick(now, _effects);
        _admission.Tick(now, _effects);
        Continue(now, effects);
    }

    public void Receive(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
    {
        _requests.Receive(from, message, _effects);
        Continue(now, effects);
    }

    private void Continue(TimeSpan now, Effects effects)
    {
        _now = now;
        for (var i = 0; i < _effects.Items.Count; i++)
        {
            var effect = _effects.Items[i];
            var reply = (effect.Outcome as Replied)?.Reply;
            if ((reply?.Number ?? (effect.Outcome as NotReplied)?.Number) is { } number && _continuations.Remove(number, out var next))
                next.Then(reply);
            else if (effect.Outcome is Verdict verdict && _entering.Remove(verdict.Ticket, out var then))
                then(verdict);
            else if (effect.Outcome is ProbeDue probe)
                Probe(probe);
            else
                effects.Add(effect);
        }

        _effects.Clear();
    }

    private void Do(Call call, Execution execution, Step step)
    {
        if (!Pending.Contains(call))
            return;
        switch (step)
        {
            case Step.Attempt { Delay.Ticks: > 0 } later:
                _delayed.Enqueue(() => Do(call, execution, later with { Delay = TimeSpan.Zero }), _now + later.Delay);
                break;
            case Step.Attempt next:
                Enter(call, execution.NewTicket(NamesOf(call)), verdict =>
                {
                    if (verdict.Refusal is null)
                        Place(call, attempt => Attempt(call, execution, next, _running[call] = attempt));
                    else
                        Do(call, execution, execution.OnRefusal(_now, verdict));
                });
                break;
            case Step.Diagnose(var attempt):
                var faults = attempt.Participants.Select((name, index) => Diagnose(name, mayBeNoParticipant: index > 0));
                Do(call, execution, execution.OnDiagnosis(_now, attempt.Participants, [.. faults.OfType<ParticipantFault>()]));
                break;
            case Step.Await(var silent):
                _admission.Suspect(_now, NamesOf(call)[silent]);
                Enter(call, execution.NewTicket([NamesOf(call)[silent]]), verdict =>
                {
                    _admission.Leave(_now, verdict.Ticket, _effects);
                    Do(call, execution, execution.Find(_now));
                });
                break;
            case Step.Lookup lookup:
                LookUp(call, lookup, reports => Do(call, execution, execution.OnReceipts(_now, reports)));
                break;
            default:
                End(call, step);
                break;
        }
    }

    private void Enter(Call call, Ticket ticket, Action<Verdict> then)
    {
        (_tickets[call], _entering[ticket]) = (ticket, then);
        _admission.Enter(_now, ticket, _effects);
    }

    private void Attempt(Call call, Execution execution, Step.Attempt step, Transaction attempt) =>
        Run(call, step.ToRun(self, 0, attempt, OperationsOf(call), execution.Remaining(_now)), execution.AnswerTimeout(_now), reply =>
        {
            _running.Remove(call);
            _admission.Finish(_now, _tickets[call], attempt, reply, _effects);
            Do(call, execution, execution.OnOutcome(_now, attempt, reply));
        });

    private void Probe(ProbeDue probe) =>
        Ask(call: null, first: null, (_, number) => probe.Question.ToQuestion(self, number, probe.Participant), probe.Question.Timeout,
            reply => _admission.Probed(_now, probe, hasResponded: reply is not null,
                reply is null ? Diagnose(probe.Participant, mayBeNoParticipant: false) : null, _effects));

    /// <summary>Even a wrong diagnosis must not lead to a false outcome, unless it finds that no enlisted actor is a participant.</summary>
    private ParticipantFault? Diagnose(string name, bool mayBeNoParticipant) => shop.Random.Percent(shop.Bank.Plan.Refusals)
        ? new ParticipantFault(name, mayBeNoParticipant && shop.Random.Percent(50) ? null : "cannot start.")
        : null;

    private static ImmutableArray<string> NamesOf(Call call) => [.. call.Request.Parts.Select(part => part.Participant)];

    private static Operation[] OperationsOf(Call call) => [.. call.Request.Parts.Select(part => part.Access.ToOperation())];

    private void Commit(Call call) => Place(call, attempt => Run(call, new Run(self, 0, attempt, OperationsOf(call), call.Timeout),
        Deadline.After(call.Timeout, 2 * Settings.MaxAnswerDelay), reply => End(call, reply switch
        {
            Outcome { Decision: Decision.Commit } => new Step.Committed(new Dictionary<int, Operation?>()),
            Outcome { Decision: Decision.Abort } abort => new Step.Aborted(Abort.Of(attempt, abort)),
            _ => new Step.InDoubt(),
        })));

    private void End(Call call, Step outcome)
    {
        Pending.Remove(call);
        _tickets.Remove(call);
        shop.Oracles.Ended(call, outcome);
    }

    private void Place(Call call, Action<Transaction> then)
    {
        if (_state.TakeSerial(_now) is not { } taken)
        {
            var first = shop.Plan.IsHot && shop.Random.Percent(90) ? shop.Bank.Plan.NodeIds[0] : (NodeId?)null;
            Ask(call, first, (_, number) => new TakeSerial(self, number, IsBlock: true), TimeSpan.MaxValue, reply =>
            {
                _state.Refill(_now, (SerialTaken)reply!);
                Place(call, then);
            });
            return;
        }

        var (parts, nonce) = (call.Request.Parts, shop.NextNumber());
        var attempt = shop.Bank.NewTransaction($"r{call.Request.Key}.{nonce}", nonce, taken.Coordinator, parts.Select(p => p.Participant));
        call.Attempts.Add(attempt with { Serial = taken.Serial });
        then(call.Attempts[^1]);
    }

    private void Run(Call call, Run run, TimeSpan timeout, Action<IReply?> then) => Ask(call, run.Transaction.Coordinator,
        (node, number) => node == run.Transaction.Coordinator ? run with { Number = number } : new Ask(self, number, run.Transaction),
        timeout, reply =>
        {
            if (reply is Outcome outcome)
                shop.Bank.Group.Role(RoleAddress.Client(self)).Tell(new TransactionAnswer(run, outcome.Decision, outcome.Reason));
            _state.Observe(reply);
            then(reply);
        });

    private void LookUp(Call call, Step.Lookup lookup, Action<ReceiptReport?[]> then)
    {
        var request = call.Request;
        var (reports, missing) = (new ReceiptReport?[request.Parts.Count], request.Parts.Count - lookup.Skipped.Count);
        if (missing == 0)
            then(reports);
        foreach (var (index, (name, _)) in request.Parts.Index().Where(part => !lookup.Skipped.Contains(part.Index)))
        {
            Ask(call, first: null, (_, number) => lookup.ToQuestion(self, number, name), lookup.Timeout, reply =>
            {
                var isOfFormerRelease = shop.Plan.HasFormerVoters
                    || (shop.Plan.HasFormerParticipant && name == shop.Resources[0].Host.Address.Name);
                if (reply is ReceiptReport report)
                    reports[index] = isOfFormerRelease ? report with { RemembersAll = false } : report;
                if (--missing > 0)
                    return;
                _state.Observe(lookup.Key, reports);
                then(reports);
            });
        }
    }

    private void Ask(Call? call, NodeId? first, Func<NodeId, long, NumberedRequest> question, TimeSpan timeout, Action<IReply?> then)
    {
        var (number, nodes) = (shop.NextNumber(), shop.Bank.Plan.NodeIds);
        first ??= shop.Random.Pick(nodes);
        _continuations.Add(number, (call, then));
        _requests.Ask(_now, [.. nodes.OrderBy(node => node != first)
            .Select(node => new RequestTarget(new RoleAddress(Role.Coordinator, node.Value), question(node, number)))], timeout, _effects);
    }
}
