using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Serialization;
using Akka.Event;
using RoleAddress = Akka.Consensus.Core.RoleAddress;

namespace Akka.Consensus.Client;

/// <summary>Asks the actor to send an idempotent request. The result is null if no answer arrives in time.</summary>
/// <param name="Number">The request's unique number.</param>
/// <param name="Questions">Creates the targets and their requests from the client's id and the number.</param>
/// <param name="Timeout">How long to wait for the answer.</param>
/// <param name="Result">Receives the answer.</param>
internal sealed record RequestCall(long Number, Func<ClientId, long, IReadOnlyList<RequestTarget>> Questions, TimeSpan Timeout,
    TaskCompletionSource<IReply?> Result);

/// <summary>The caller no longer waits for the answer.</summary>
internal sealed record CancelRequest(long Number);

/// <summary>The actor that runs a <see cref="RequestClient"/>.</summary>
internal sealed class RequestClientActor(ConsensusSettings settings, IClientTransport transport, CallLimit limit) : UntypedActor,
    IWithTimers
{
    private readonly Dictionary<long, TaskCompletionSource<IReply?>> _results = [];
    private readonly Effects _effects = new();
    private readonly RequestClient _core = new(settings.Client);
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly RefusalLog _refusals = new(Context.GetLogger());

    // New after each restart, so that a late answer to the previous incarnation is not taken for an answer to this one.
    private readonly (ClientId Name, ClientSecret Secret) _id = ClientName.New();
    private bool _isRestarting;

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreRestart(Exception reason, object message)
    {
        _isRestarting = true;
        base.PreRestart(reason, message);
    }

    protected override void PostStop()
    {
        foreach (var number in _results.Keys.ToList())
        {
            _results[number].TrySetException(_isRestarting ? SystemTermination.Restart : SystemTermination.Failure);
            Finish(number, null);
        }
    }

    protected override void OnReceive(object message)
    {
        // This actor also serves other callers: a failure must affect only the request that caused it.
        try
        {
            Handle(message);
        }
        catch (Exception broken) when (broken is not InvariantException)
        {
            _log.Error(broken, "{0} failed: {1}", message.GetType().Name, broken.Message);
            if (message is RequestCall call)
                Fail(call, broken);
        }

        Execute();
    }

    private void Handle(object message)
    {
        switch (message)
        {
            case RequestCall call:
                _results.Add(call.Number, call.Result);
                RequestTarget[] questions = [.. call.Questions(_id.Name, call.Number).Select(Prove)];
                _core.Ask(Clock.Now, questions, call.Timeout, _effects);

                // Do not restart a running timer: frequent requests would postpone the tick indefinitely.
                if (!Timers.IsTimerActive(Tick.Instance))
                    Timers.StartPeriodicTimer(Tick.Instance, Tick.Instance, settings.ClientTick);
                break;
            case Packet { Message: Unreadable } packet:
                _refusals.Log(packet, Sender);
                break;
            case CancelRequest cancel:
                _core.Cancel(cancel.Number);
                Finish(cancel.Number, null);
                break;
            case Packet packet when !transport.IsAuthentic(packet, Sender, RoleAddress.Client(_id.Name)):
                break; // the sender only claims to be a voter
            case Packet packet:
                _core.Receive(packet.From, packet.Message, _effects);
                break;
            case Tick:
                _core.Tick(Clock.Now, _effects);
                if (_core.Count == 0)
                    Timers.Cancel(Tick.Instance);
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private RequestTarget Prove(RequestTarget question) => question with { Request = question.Request with { Secret = _id.Secret } };

    private void Fail(RequestCall call, Exception broken)
    {
        call.Result.TrySetException(broken);
        if (_results.GetValueOrDefault(call.Number) == call.Result)
            _results.Remove(call.Number);
        limit.Leave();
    }

    private void Execute()
    {
        foreach (var effect in _effects.Items)
        {
            try
            {
                Execute(effect);
            }
            catch (Exception broken) when (broken is not InvariantException)
            {
                _log.Error(broken, "{0} could not be carried out: {1}", effect, broken.Message);
            }
        }

        _effects.Clear();
    }

    private void Execute(in Effect effect)
    {
        if (effect.Kind == EffectKind.Send)
            transport.Send(effect.To, new Packet(RoleAddress.Client(_id.Name), effect.Message!).Local(), Self);
        else
            Complete(effect.Outcome!);
    }

    private void Complete(IOutcome outcome)
    {
        if (outcome is Replied replied)
        {
            Finish(replied.Reply.Number, replied.Reply);
        }
        else if (outcome is NotReplied none)
        {
            if (none.WasOverloaded && _results.TryGetValue(none.Number, out var result))
                result.TrySetException(new ConsensusOverloadedException("the voters are overloaded: try again later"));
            Finish(none.Number, null);
        }
    }

    private void Finish(long number, IReply? reply)
    {
        if (!_results.Remove(number, out var result))
            return;
        limit.Leave();
        result.TrySetResult(reply);
    }
}
