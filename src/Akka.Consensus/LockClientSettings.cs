using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;

namespace Akka.Consensus;

/// <summary>
/// What the client of the locks needs of <see cref="ConsensusSettings"/>. A process without an ActorSystem starts from the defaults here,
/// which are those of <c>reference.conf</c>: reading that file takes a tenth of a second.
/// </summary>
internal sealed record LockClientSettings
{
    /// <summary>The default name of a group.</summary>
    public const string UsualGroup = "default";

    /// <summary>Stands for the group that the contact points belong to.</summary>
    public const string AnyGroup = "*";

    /// <summary>The environment variable that can supply the operator secret.</summary>
    public const string OperatorSecretVariable = "AKKA_CONSENSUS_OPERATOR_SECRET";

    /// <inheritdoc cref="ConsensusSettings.Group"/>
    public string Group { get; init; } = UsualGroup;

    /// <inheritdoc cref="ConsensusSettings.RequestTimeout"/>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <inheritdoc cref="ConsensusSettings.ObserveInterval"/>
    public TimeSpan ObserveInterval { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <inheritdoc cref="ConsensusSettings.ClientTick"/>
    public TimeSpan TickInterval { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>How the client's exceptions name a setting.</summary>
    public SettingNames Names { get; init; } = SettingNames.OfHocon;

    /// <summary>What keeps the node of this process from serving, such as an outage of its database; null for nothing.</summary>
    public Func<string?>? FindObstacle { private get; init; }

    /// <summary>The clock, timers, threads and randomness.</summary>
    public ClientRuntime Runtime { get; init; } = ClientRuntime.Real;

    /// <summary>The settings of the core.</summary>
    public ClientSettings Core { get; init; } = new() { OperatorSecret = OperatorSecretOf(configured: "") };

    /// <summary>The exception for a call without a response. It adds the likely cause, if this process knows one.</summary>
    public ConsensusUnavailableException NoResponse(string message) => new($"{message} {FindObstacle?.Invoke()}".TrimEnd());

    /// <inheritdoc cref="OperatorTextOf"/>
    public static ClientSecret OperatorSecretOf(string? configured) =>
        OperatorTextOf(configured) is { Length: > 0 } text ? ClientSecret.Of(text) : default;

    /// <summary>The secret from the configuration or, if that is empty, from the environment, so that no file need contain it.</summary>
    public static string OperatorTextOf(string? configured) =>
        string.IsNullOrEmpty(configured) ? Environment.GetEnvironmentVariable(OperatorSecretVariable) ?? "" : configured;
}
