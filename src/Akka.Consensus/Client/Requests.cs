using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using RoleAddress = Akka.Consensus.Core.RoleAddress;

namespace Akka.Consensus.Client;

/// <summary>Sends an ActorSystem's requests to registers and transaction coordinators. Thread-safe.</summary>
internal sealed class Requests : IExtension
{
    private readonly Action<object> _post;
    private readonly ClientRuntime _runtime;
    private readonly CallLimit _limit;
    private readonly SystemTermination _end;
    private long _last;

    /// <param name="settings">The settings.</param>
    /// <param name="runtime">Completes the tasks.</param>
    /// <param name="ended">Completes when the host has stopped for good.</param>
    /// <param name="start">Starts the host of a <see cref="RequestClientShell"/>, and returns how to post a message to it.</param>
    public Requests(ConsensusSettings settings, ClientRuntime runtime, Task ended, Func<CallLimit, Action<object>> start)
    {
        (Settings, _runtime, _end) = (settings, runtime, new SystemTermination(ended));
        _limit = new CallLimit(settings.Client.MaxOperations);
        _post = start(_limit);
    }

    /// <summary>The settings.</summary>
    public ConsensusSettings Settings { get; }

    /// <summary>Gets the extension of an ActorSystem.</summary>
    public static Requests Get(ActorSystem system) => SystemExtension<Requests>.Of(system, Create);

    /// <summary>Sends a request to one target, until an answer arrives or the timeout expires.</summary>
    public Task<IReply?> AskAsync(RoleAddress to, Func<ClientId, long, NumberedRequest> request, TimeSpan timeout,
        CancellationToken cancellation) =>
        AskAsync((client, number) => [new RequestTarget(to, request(client, number))], timeout, cancellation);

    /// <summary>
    /// Sends a request to one target, and to alternative targets while it is silent, until an answer arrives or the timeout expires.
    /// </summary>
    /// <param name="questions">
    /// Creates the targets and their requests from the client's id and a number: see <see cref="RequestClient.Ask"/>.
    /// </param>
    /// <param name="timeout">How long to wait for the answer.</param>
    /// <param name="cancellation">Stops waiting and resending.</param>
    /// <returns>The answer; null if none arrived in time.</returns>
    /// <exception cref="ConsensusOverloadedException">This process has too many pending requests, or the voters are overloaded.</exception>
    /// <exception cref="ObjectDisposedException">
    /// The ActorSystem has terminated. A request that was already sent may still be carried out.
    /// </exception>
    /// <exception cref="OperationCanceledException">
    /// The caller cancelled. A request that was already sent may still be carried out.
    /// </exception>
    public async Task<IReply?> AskAsync(Func<ClientId, long, IReadOnlyList<RequestTarget>> questions, TimeSpan timeout,
        CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        if (!_limit.TryEnter())
        {
            throw new ConsensusOverloadedException($"{Settings.Client.MaxOperations} requests of this process are waiting for a response. "
                + "Wait for some to complete, or raise akka.consensus.client.max-operations.");
        }

        var number = Interlocked.Increment(ref _last);
        var result = new TaskCompletionSource<IReply?>(_runtime.Completion);
        _post(new RequestCall(number, questions, timeout, result));
        using var registration = _runtime.OnCancel(() =>
        {
            if (result.TrySetCanceled(cancellation))
                _post(new CancelRequest(number));
        }, cancellation);
        return await _end.WaitUnlessTerminatedAsync(result.Task).ConfigureAwait(false);
    }

    private static Requests Create(ExtendedActorSystem system)
    {
        var (settings, transport) = (Consensus.Get(system).Settings, ClientTransports.Get(system).Transport);
        return new Requests(settings, ClientRuntime.Real, system.WhenTerminated, limit =>
        {
            var props = Props.Create(() => new RequestClientActor(settings, transport, limit));
            var actor = system.SystemActorOf(props.WithDispatcher("akka.consensus.transaction-dispatcher"), "consensus-requests");
            return message => actor.Tell(message);
        });
    }
}
