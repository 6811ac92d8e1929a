using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using RoleAddress = Akka.Consensus.Core.RoleAddress;

namespace Akka.Consensus.Client;

/// <summary>Sends an ActorSystem's requests to registers and transaction coordinators. Thread-safe.</summary>
internal sealed class Requests : IExtension
{
    private readonly IActorRef _actor;
    private readonly CallLimit _limit;
    private readonly SystemTermination _end;
    private long _last;

    private Requests(ExtendedActorSystem system)
    {
        Settings = Consensus.Get(system).Settings;
        _limit = new CallLimit(Settings.Client.MaxOperations);
        _end = new SystemTermination(system.WhenTerminated);
        var (settings, transport, limit) = (Settings, ClientTransports.Get(system).Transport, _limit);
        var actor = Props.Create(() => new RequestClientActor(settings, transport, limit));
        _actor = system.SystemActorOf(actor.WithDispatcher("akka.consensus.dispatcher"), "consensus-requests");
    }

    /// <summary>The settings.</summary>
    public ConsensusSettings Settings { get; }

    /// <summary>Gets the extension of an ActorSystem.</summary>
    public static Requests Get(ActorSystem system) => system.WithExtension<Requests, Provider>();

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
            throw new ConsensusOverloadedException($"{Settings.Client.MaxOperations} requests of this process wait for their answer; let "
                + "some end first, "
                + "or raise akka.consensus.client.max-operations");
        }

        var number = Interlocked.Increment(ref _last);
        var result = new TaskCompletionSource<IReply?>(TaskCreationOptions.RunContinuationsAsynchronously);
        _actor.Tell(new RequestCall(number, questions, timeout, result));
        using var registration = cancellation.Register(() =>
        {
            if (result.TrySetCanceled(cancellation))
                _actor.Tell(new CancelRequest(number));
        });
        return await _end.WaitUnlessTerminatedAsync(result.Task).ConfigureAwait(false);
    }

    /// <summary>Creates the extension.</summary>
    internal sealed class Provider : ExtensionIdProvider<Requests>
    {
        /// <inheritdoc/>
        public override Requests CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
