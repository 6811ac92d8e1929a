using Akka.Consensus.Actors;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Serialization;
using Akka.Event;

namespace Akka.Consensus.Client;

/// <summary>Asks the shell to send an idempotent request. The result is null if no answer arrives in time.</summary>
/// <param name="Number">The request's unique number.</param>
/// <param name="Questions">Creates the targets and their requests from the client's id and the number.</param>
/// <param name="Timeout">How long to wait for the answer.</param>
/// <param name="Result">Receives the answer.</param>
internal sealed record RequestCall(long Number, Func<ClientId, long, IReadOnlyList<RequestTarget>> Questions, TimeSpan Timeout,
    TaskCompletionSource<IReply?> Result) : Actor.INoSerializationVerificationNeeded;

/// <summary>The caller no longer waits for the answer.</summary>
internal sealed record CancelRequest(long Number) : Actor.INoSerializationVerificationNeeded;

/// <summary>Passes calls and answers to a <see cref="RequestClient"/>, and carries out its effects. Not thread-safe.</summary>
internal sealed class RequestClientShell(ClientSettings settings, ClientRuntime runtime, CallLimit limit, ILoggingAdapter log,
    Action<RoleAddress, Packet> send) : IClientShell
{
    private readonly Dictionary<long, TaskCompletionSource<IReply?>> _results = [];
    private readonly Effects _effects = new();
    private readonly RequestClient _core = new(settings);

    // New after each restart, so that a late answer to the previous incarnation is not taken for an answer to this one.
    private readonly (ClientId Name, ClientSecret Secret) _id = runtime.NewName();

    public RoleAddress Address => RoleAddress.Client(_id.Name);

    public bool IsIdle => _core.Count == 0;

    /// <summary>Fails all calls.</summary>
    /// <param name="isRestarting">Whether another shell takes the later calls.</param>
    public void Stop(bool isRestarting)
    {
        foreach (var number in _results.Keys.ToList())
        {
            _results[number].TrySetException(isRestarting ? SystemTermination.Restart : SystemTermination.Failure);
            Finish(number, null);
        }
    }

    public bool Receive(object message)
    {
        // This shell also serves other callers: a failure must affect only the request that caused it.
        try
        {
            if (!Handle(message))
                return false;
        }
        catch (Exception broken) when (broken is not InvariantException)
        {
            log.Error(broken, "{0} failed: {1}", message.GetType().Name, broken.Message);
            if (message is RequestCall call)
                Fail(call, broken);
        }

        Execute();
        return true;
    }

    private bool Handle(object message)
    {
        switch (message)
        {
            case RequestCall call:
                _results.Add(call.Number, call.Result);
                _core.Ask(runtime.Now, [.. call.Questions(_id.Name, call.Number).Select(Prove)], call.Timeout, _effects);
                return true;
            case CancelRequest cancel:
                _core.Cancel(cancel.Number);
                Finish(cancel.Number, null);
                return true;
            case Packet packet:
                _core.Receive(packet.From, packet.Message, _effects);
                return true;
            case Tick:
                _core.Tick(runtime.Now, _effects);
                return true;
            default:
                return false;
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
                log.Error(broken, "{0} could not be executed: {1}", effect, broken.Message);
            }
        }

        _effects.Clear();
    }

    private void Execute(in Effect effect)
    {
        if (effect.Kind == EffectKind.Send)
            send(effect.To, new Packet(Address, effect.Message!).Local());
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
                result.TrySetException(new ConsensusOverloadedException("The voters are overloaded. Try again later."));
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
