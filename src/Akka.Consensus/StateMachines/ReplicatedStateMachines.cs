using Akka.Actor;
using Akka.Consensus.Client;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Locks;
using Akka.Consensus.Locks.Session;

namespace Akka.Consensus;

/// <summary>The voters' state machines, for an ActorSystem. They share the session of its <see cref="ReplicatedLocks"/>.</summary>
public sealed class ReplicatedStateMachines : IReplicatedStateMachines, IExtension
{
    private readonly SessionClient _session;
    private readonly TimeSpan _usual;
    private readonly int _version;

    internal ReplicatedStateMachines(ActorSystem system)
        : this(((ReplicatedLocks)ReplicatedLocks.Get(system)).Client, Consensus.Get(system).Settings.RequestTimeout, version: 1) =>
        Local = Consensus.Get(system).StateMachines;

    internal ReplicatedStateMachines(SessionClient session, TimeSpan usual, int version) =>
        (_session, _usual, _version) = (session, usual, version);

    /// <summary>Returns the state machines for an ActorSystem that is a member or a client of the cluster.</summary>
    /// <exception cref="ConsensusConfigurationException">A setting below <c>akka.consensus</c> is invalid.</exception>
    public static IReplicatedStateMachines Get(ActorSystem system) =>
        system.WithExtension<ReplicatedStateMachines, ReplicatedStateMachinesProvider>();

    /// <inheritdoc/>
    public CausalToken Seen => new(_session.Current.Seen);

    internal SessionClient Session => _session;

    /// <inheritdoc cref="Query.MayWait"/>
    internal bool MayWait { get; init; }

    /// <inheritdoc cref="Query.Feed"/>
    internal long Feed { get; init; }

    /// <summary>The state machines that this process has registered.</summary>
    private IReadOnlyList<RegisteredStateMachine> Local { get; init; } = [];

    private TimeSpan Now => _session.Runtime.Now;

    /// <inheritdoc/>
    public StateMachineClient<TCommand, TAnswer> Get<TCommand, TAnswer>(string name, IStateMachineSerializer? serializer = null)
    {
        Check(name, default, nameof(name));
        return new StateMachineClient<TCommand, TAnswer>(this, name, serializer);
    }

    /// <inheritdoc/>
    public IReplicatedStateMachines WithVersion(int version)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(version, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(version, StateMachineLimits.MaxVersion);
        return new ReplicatedStateMachines(_session, _usual, version) { Local = Local };
    }

    /// <inheritdoc/>
    public async Task<ReadOnlyMemory<byte>> ApplyAsync(string name, ReadOnlyMemory<byte> command, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default)
    {
        Check(name, command, nameof(command));
        var limit = Durations.Answer(timeout, _usual, nameof(timeout));
        var request = new ApplyCommand(AddressOf(name), new Value(command.Span));
        var begun = Now;
        RefusalRetries? retries = null;
        while (true)
        {
            var outcome = await _session.ApplyAsync(request, limit, cancellationToken).ConfigureAwait(false);
            if (outcome is not CommandAnswered answered)
                throw Failure((NotAcquired)outcome, name);
            if (answered.Answer is not NoSuchStateMachine refused)
                return ResultOf(name, answered.Answer);
            retries ??= NewRetries(name, begun, limit);
            if (!await retries.WaitAsync(refused.Reason, cancellationToken).ConfigureAwait(false))
                return ResultOf(name, refused);
        }
    }

    /// <inheritdoc/>
    public async Task<ReadOnlyMemory<byte>> QueryAsync(string name, ReadOnlyMemory<byte> query,
        Consistency consistency = default, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        var limit = Durations.Answer(timeout, _usual, nameof(timeout));
        var begun = Now;
        RefusalRetries? retries = null;
        while (true)
        {
            var answer = await AskAsync(name, query, consistency, only: null, limit, cancellationToken).ConfigureAwait(false);
            if (answer.Answer is not NoSuchStateMachine refused)
                return ResultOf(name, answer.Answer);
            retries ??= NewRetries(name, begun, limit);
            if (!await retries.WaitAsync(refused.Reason, cancellationToken).ConfigureAwait(false))
                return ResultOf(name, refused);

            // The leader may be able to answer what this node cannot, or cannot yet.
            if (refused.Reason != Refusal.Busy)
                consistency = Consistency.Linearizable;
        }
    }

    /// <summary>Reads one voter's state, however old it is.</summary>
    /// <returns>The answer, and the log index that the voter had applied.</returns>
    internal async Task<(ReadOnlyMemory<byte> Answer, LogIndex Applied)> QueryAsync(string name, ReadOnlyMemory<byte> query, NodeId voter,
        TimeSpan? timeout, CancellationToken cancellationToken)
    {
        var answer = await AskAsync(name, query, Consistency.Eventual, voter, timeout, cancellationToken).ConfigureAwait(false);
        return (ResultOf(name, answer.Answer), answer.Applied);
    }

    private RefusalRetries NewRetries(string name, TimeSpan begun, TimeSpan limit) =>
        new(_session, new MachineAddress(name, _version), begun, limit)
        {
            IsRegisteredHere = Local.Any(known => known.Name == name && known.Version >= _version),
        };

    private Task<StateMachineQueryAnswer> AskAsync(string name, ReadOnlyMemory<byte> query, Consistency consistency, NodeId? only,
        TimeSpan? timeout, CancellationToken cancellationToken)
    {
        Check(name, query, nameof(query));
        var (address, question) = (AddressOf(name), new Value(query.Span));
        return _session.AskAsync<StateMachineQueryAnswer>(
            id => new StateMachineQuery(default, id, address, question, IsLinearizable: true) { MayWait = MayWait, Feed = Feed },
            consistency, timeout, cancellationToken, only);
    }

    private string AddressOf(string name) => new MachineAddress(name, _version).ToString() is var address
        && StateMachineLimits.IsName(address)
            ? address
            : throw new ArgumentException(
                $"The name and the version together can have at most {StateMachineLimits.MaxNameLength - 1} characters.",
                nameof(name));

    private ReadOnlyMemory<byte> ResultOf(string name, Answer answer) => answer switch
    {
        CommandResult result => result.Result.Bytes,
        NoSuchStateMachine { Reason: Refusal.Busy } => throw new ConsensusOverloadedException(
            $"The state machine '{name}' is still starting, or is too far behind. Try again. If this persists, send fewer concurrent "
            + "commands, or make it faster."),
        NoSuchStateMachine refused => throw new StateMachineException(_session.Settings.Names.In(Explain(name, refused.Reason)))
        {
            Refusal = refused.Reason,
        },
        _ => throw new StateMachineException(
            $"The state machine '{name}' threw an exception, or returned more than {StateMachineLimits.MaxBytes} bytes. "
            + "See the voters' logs."),
    };

    private string Explain(string name, Refusal refusal) => refusal switch
    {
        Refusal.Stopped => $"The state machine '{name}' is unavailable on the voters. Run `akka-consensus state-machines` to see why.",
        Refusal.Retired => $"An operator has retired the state machine '{name}'.",
        Refusal.Full => $"The state machine '{name}' refuses commands, because a voter has to keep too many earlier ones. "
            + "Run `akka-consensus state-machines` to see why.",
        Refusal.Version =>
            $"Version {_version} of the state machine '{name}' is not in effect. Every voter must be running with that version.",
        Refusal.TooManyMaps => $"It cannot be created, because the group has reached its limit of {MapCatalog.MaxMaps} maps. Use prefixes "
            + "of keys in one map, or delete a map that is no longer used with `akka-consensus state-machines retire`.",
        Refusal.OtherStrategy => "The voters have it with another strategy than paxos. Only a member of the cluster that has the same "
            + "strategy in akka.consensus.maps can use it.",
        _ => $"The voters have no state machine '{name}'. "
            + "Register it on every voter, in akka.consensus.state-machines or a StateMachineSetup.",
    };

    private static Exception Failure(NotAcquired failure, string name) => failure switch
    {
        { Reason: AcquireFailure.Closed } => SystemTermination.Failure,
        { Unresolved: { } request } => new OutcomeUnknownException(
            $"A command for the state machine '{name}' got no response. It may have been applied, or may be applied later.", request),
        { Limit: { } limit } => new ConsensusOverloadedException($"A command for '{name}' was not sent. {LimitTexts.Of(limit)}"),
        { Reason: AcquireFailure.TooManyHere } => new ConsensusOverloadedException(
            $"A command for '{name}' was not sent, because this process has too many pending requests. Wait for some to complete."),
        { Reason: AcquireFailure.Overloaded } => new ConsensusOverloadedException(
            $"A command for '{name}' was not applied, because the state machine is still starting, or it or the cluster is too far behind. "
            + "Try again. If this persists, send fewer concurrent commands."),
        _ => new ConsensusUnavailableException($"A command for '{name}' was not sent. The cluster did not respond, or has no quorum."),
    };

    private static void Check(string name, ReadOnlyMemory<byte> content, string parameter)
    {
        ArgumentNullException.ThrowIfNull(name);
        if (!StateMachineLimits.IsName(name))
        {
            throw new ArgumentException(
                $"The name of a state machine must have 1 to {StateMachineLimits.MaxNameLength} characters of valid UTF-16.", nameof(name));
        }

        if (content.Length > StateMachineLimits.MaxBytes)
            throw new ArgumentException(
                $"The content has {content.Length} bytes, but the limit is {StateMachineLimits.MaxBytes}.", parameter);
    }
}

/// <summary>Creates the extension.</summary>
[System.ComponentModel.EditorBrowsable(System.ComponentModel.EditorBrowsableState.Never)]
internal sealed class ReplicatedStateMachinesProvider : ExtensionIdProvider<ReplicatedStateMachines>
{
    /// <inheritdoc/>
    public override ReplicatedStateMachines CreateExtension(ExtendedActorSystem system) => new(system);
}
