using Akka.Actor;
using Akka.Consensus.Client;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.SinglePaxos;
using Akka.Consensus.Core.Support;
using RoleAddress = Akka.Consensus.Core.RoleAddress;

namespace Akka.Consensus;

/// <summary>The write-once registers of the cluster, for an ActorSystem that is a member or has contact points.</summary>
public sealed class ConsensusRegister : IConsensusRegister, IExtension
{
    private static readonly RoleAddress AnyLearner = new(Role.RegisterLearner, LockClient.AnyNode.Value);

    private readonly Requests _requests;

    internal ConsensusRegister(Requests requests) => _requests = requests;

    /// <summary>Returns the registers for an ActorSystem.</summary>
    /// <exception cref="ConsensusConfigurationException">A setting below <c>akka.consensus</c> is invalid.</exception>
    public static IConsensusRegister Get(ActorSystem system) => system.WithExtension<ConsensusRegister, ConsensusRegisterProvider>();

    /// <inheritdoc/>
    public async Task<ReadOnlyMemory<byte>> DecideAsync(string name, ReadOnlyMemory<byte> value,
        CancellationToken cancellationToken = default) =>
        (await DecideAsync(name, new Value(value.Span), cancellationToken).ConfigureAwait(false)).Bytes;

    /// <inheritdoc/>
    public async Task<string> DecideAsync(string name, string value, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(value);
        PlainText.Require(value, RegisterLimits.MaxValueBytes, nameof(value));
        return (await DecideAsync(name, Value.Of(value), cancellationToken).ConfigureAwait(false)).ToString();
    }

    /// <inheritdoc/>
    public async Task<ReadOnlyMemory<byte>?> ReadAsync(string name, CancellationToken cancellationToken = default) =>
        (await ReadValueAsync(name, cancellationToken).ConfigureAwait(false))?.Bytes;

    /// <inheritdoc/>
    public async Task<string?> ReadTextAsync(string name, CancellationToken cancellationToken = default) =>
        (await ReadValueAsync(name, cancellationToken).ConfigureAwait(false))?.ToString();

    private async Task<Value> DecideAsync(string name, Value value, CancellationToken cancellationToken)
    {
        CheckName(name);
        if (value.Length > RegisterLimits.MaxValueBytes)
        {
            throw new ArgumentException($"The value has {value.Length} bytes, but a register holds at most {RegisterLimits.MaxValueBytes}. "
                + "Propose a reference to it instead, such as a hash.", nameof(value));
        }

        var reply = await AskAsync(name, (client, number) => new Decide(client, number, name, value), cancellationToken)
            .ConfigureAwait(false);
        return ((Decided)reply).Value;
    }

    private async Task<Value?> ReadValueAsync(string name, CancellationToken cancellationToken)
    {
        CheckName(name);
        return (await AskAsync(name, (client, number) => new Read(client, number, name),
            cancellationToken).ConfigureAwait(false) as Decided)?.Value;
    }

    private async Task<IReply> AskAsync(string name, Func<ClientId, long, NumberedRequest> request, CancellationToken cancellationToken)
    {
        var timeout = _requests.Settings.RequestTimeout;
        return await _requests.AskAsync(AnyLearner, request, timeout, cancellationToken).ConfigureAwait(false) switch
        {
            NoMoreRegisters => throw new RegistersFullException(
                $"The register '{name}' cannot be decided, because the limit of {RegisterLimits.Standard.Registers} registers or "
                + $"{RegisterLimits.Standard.Bytes >> 20} MiB is reached."),
            null => throw new ConsensusUnavailableException(
                $"No majority of the voters responded within {Durations.Text(timeout)}. "
                + $"The register '{name}' may have been decided anyway."),
            var reply => reply,
        };
    }

    private static void CheckName(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        if (!RegisterLimits.IsName(name))
            throw new ArgumentException("The name of a register must have 1 to 512 bytes of UTF-8.", nameof(name));
    }
}

/// <summary>Creates the extension.</summary>
[System.ComponentModel.EditorBrowsable(System.ComponentModel.EditorBrowsableState.Never)]
internal sealed class ConsensusRegisterProvider : ExtensionIdProvider<ConsensusRegister>
{
    /// <inheritdoc/>
    public override ConsensusRegister CreateExtension(ExtendedActorSystem system) => new(Requests.Get(system));
}
