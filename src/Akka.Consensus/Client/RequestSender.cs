using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;

namespace Akka.Consensus.Client;

/// <summary>Sends idempotent requests through a <see cref="RequestClientShell"/>. Thread-safe.</summary>
internal class RequestSender
{
    private readonly Action<object> _post;
    private readonly ClientRuntime _runtime;
    private readonly CallLimit _limit;
    private readonly SystemTermination _end;
    private long _last;

    /// <param name="client">The settings.</param>
    /// <param name="runtime">Completes the tasks.</param>
    /// <param name="ended">Completes when the host has stopped permanently.</param>
    /// <param name="start">Starts the host of a <see cref="RequestClientShell"/>, and returns how to post a message to it.</param>
    public RequestSender(ClientSettings client, ClientRuntime runtime, Task ended, Func<CallLimit, Action<object>> start)
    {
        (Client, _runtime, _end) = (client, runtime, new SystemTermination(ended));
        _limit = new CallLimit(client.MaxOperations);
        _post = start(_limit);
    }

    public ClientSettings Client { get; }

    public virtual SettingNames Names => SettingNames.OfHocon;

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
            throw new ConsensusOverloadedException($"{Client.MaxOperations} requests of this process are waiting for a response. "
                + Names.In("Wait for some to complete, or raise akka.consensus.client.max-operations."));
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
}
