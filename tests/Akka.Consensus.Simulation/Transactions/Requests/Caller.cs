using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Requests;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Simulation.Transactions.Requests;

/// <summary>
/// Carries out the steps of the product's <see cref="Execution"/>, as the API does. Its timestamps come from its own clock, which may
/// differ from the others by minutes. It loses its calls when it crashes.
/// </summary>
internal sealed class Caller(Shop shop, ClientId self, RequestCores cores) : IRole
{
    private static readonly TimeSpan BlockLifetime = TimeSpan.FromSeconds(1);

    private readonly RequestClient _requests = new(new ClientSettings { RetryInterval = shop.Bank.Plan.ClientRetryInterval });
    private readonly Dictionary<long, Action<IReply?>> _continuations = [];
    private readonly PriorityQueue<Action, TimeSpan> _delayed = new();
    private readonly Effects _effects = new();
    private SerialTaken? _block;
    private TimeSpan _blockExpiresAt;
    private TimeSpan _now;
    private long _timestamp;

    public List<Call> Pending { get; } = [];

    public Pace Pace => Pending.Count == 0 ? Pace.Idle : Pace.Busy;

    private CommitSettings Settings => shop.Bank.Plan.Settings;

    public void Begin(TimeSpan now, Call call, Effects effects)
    {
        (_now, _timestamp) = (now, Math.Max(_timestamp + 1, now.Ticks));
        Pending.Add(call);
        var tag = new RequestTag(call.Request.Key, call.Request.Digest, _timestamp, call.Request.IsRepeatable);
        var execution = cores.NewExecution(tag, Deadline.After(now, call.Timeout), Settings);
        if (call.Kind == CallKind.Commit)
            Commit(call);
        else
            Do(call, execution, call.Kind == CallKind.Execute ? execution.Start() : execution.Find(now));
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
            if ((reply?.Number ?? (effect.Outcome as NotReplied)?.Number) is { } number && _continuations.Remove(number, out var then))
                then(reply);
            else
                effects.Add(effect);
        }

        _effects.Clear();
    }

    private void Do(Call call, Execution execution, Step step)
    {
        switch (step)
        {
            case Step.Attempt { Delay.Ticks: > 0 } later:
                _delayed.Enqueue(() => Do(call, execution, later with { Delay = TimeSpan.Zero }), _now + later.Delay);
                break;
            case Step.Attempt next:
                TakeSerial(taken => Run(call, taken, next, execution.Remaining(_now),
                    reply => Do(call, execution, execution.OnOutcome(_now, call.Attempts[^1], reply))));
                break;
            case Step.Lookup lookup:
                LookUp(call.Request, lookup, reports => Do(call, execution, execution.OnReceipts(_now, reports)));
                break;
            default:
                End(call, step);
                break;
        }
    }

    private void Commit(Call call) => TakeSerial(taken => Run(call, taken, step: null, call.Timeout, reply => End(call, reply switch
    {
        Outcome { Decision: Decision.Commit } => new Step.Committed(new Dictionary<int, Operation?>()),
        Outcome { Decision: Decision.Abort } abort => new Step.Aborted(Abort.Of(call.Attempts[0], abort)),
        _ => new Step.InDoubt(),
    })));

    private void End(Call call, Step outcome)
    {
        Pending.Remove(call);
        shop.Oracles.Ended(call, outcome);
    }

    private void TakeSerial(Action<SerialTaken> then)
    {
        if (_block is { Following: >= 0 } block && _now < _blockExpiresAt)
        {
            _block = block with { Serial = block.Serial + 1, Following = block.Following - 1 };
            then(block);
            return;
        }

        Ask(first: null, (_, number) => new TakeSerial(self, number, IsBlock: true), TimeSpan.MaxValue, reply =>
        {
            (_block, _blockExpiresAt) = ((SerialTaken)reply!, _now + BlockLifetime);
            TakeSerial(then);
        });
    }

    private void Run(Call call, SerialTaken taken, Step.Attempt? step, TimeSpan timeout, Action<IReply?> then)
    {
        var (parts, nonce) = (call.Request.Parts, shop.NextNumber());
        var attempt = shop.Bank.NewTransaction($"r{call.Request.Key}.{nonce}", nonce, taken.Coordinator, parts.Select(p => p.Participant));
        call.Attempts.Add(attempt = attempt with { Serial = taken.Serial });
        var run = new Run(self, 0, attempt, [.. parts.Select(p => p.Access.ToOperation())], timeout)
        {
            Request = step?.Request,
            MaxSilence = step?.MaxSilence ?? TimeSpan.Zero,
        };
        Ask(taken.Coordinator, (node, number) => node == taken.Coordinator ? run with { Number = number } : new Ask(self, number, attempt),
            Deadline.After(timeout, 2 * Settings.MaxAnswerDelay), reply =>
            {
                if (reply is Outcome outcome)
                    shop.Bank.Group.Role(RoleAddress.Client(self)).Tell(new TransactionAnswer(run, outcome.Decision, outcome.Reason));
                if (reply is Outcome { Details: [_, ..] details })
                    _timestamp = Math.Max(_timestamp, details.Max(detail => detail.Timestamp));
                else
                    _block = null;
                then(reply);
            });
    }

    private void LookUp(Request request, Step.Lookup lookup, Action<ReceiptReport?[]> then)
    {
        var (reports, missing) = (new ReceiptReport?[request.Parts.Count], request.Parts.Count);
        foreach (var (index, (name, _)) in request.Parts.Index())
        {
            Ask(first: null, (_, number) => new GetReceipt(self, number, name, request.Key, lookup.IsFenced), lookup.Timeout, reply =>
            {
                reports[index] = reply as ReceiptReport;
                if (--missing == 0)
                    then(reports);
            });
        }
    }

    private void Ask(NodeId? first, Func<NodeId, long, NumberedRequest> question, TimeSpan timeout, Action<IReply?> then)
    {
        var (number, nodes) = (shop.NextNumber(), shop.Bank.Plan.NodeIds);
        first ??= shop.Random.Pick(nodes);
        _continuations.Add(number, then);
        _requests.Ask(_now, [.. nodes.OrderBy(node => node != first)
            .Select(node => new RequestTarget(new RoleAddress(Role.Coordinator, node.Value), question(node, number)))], timeout, _effects);
    }
}
