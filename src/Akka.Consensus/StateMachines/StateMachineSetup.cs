using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Consensus.Core;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Maps;
using Google.Protobuf;

namespace Akka.Consensus;

/// <summary>
/// Registers state machines that HOCON cannot create, because they depend on objects of the application. Pass it to the ActorSystem when
/// you create that.
/// </summary>
/// <param name="factories">The factories by name. A factory is called each time the voter starts, also within the life of one ActorSystem,
/// and must return a new state machine each time.</param>
public sealed class StateMachineSetup(IReadOnlyDictionary<string, Func<IReplicatedStateMachine>> factories) : Setup
{
    private const string Section = "akka.consensus.state-machines";
    private const string Maps = "akka.consensus.maps";

    /// <summary>The code of the maps. It is in this assembly, so that every voter has it, whichever packages it references.</summary>
    internal static MapCatalog MapCode { get; } = new(Register(MapCatalog.Prefix, () => new MapStateMachine(), _ => null),
        Register(MapCatalog.Prefix, () => new MapStateMachine(isSuccessor: true), _ => null), ChangesEmptyMap);

    /// <summary>The name of the state machine that keeps a map of the package Akka.Consensus.Replication.</summary>
    internal static string NameOfMap(string map) => MapCatalog.Prefix + map;

    /// <summary>The state machines that this voter can run: those in HOCON and those of the setup. The setup takes precedence.</summary>
    /// <exception cref="ConsensusConfigurationException">One of them cannot be created.</exception>
    internal static IReadOnlyList<RegisteredStateMachine> RegisteredAt(ActorSystem system, string dataDirectory) => RegisteredBy(
        system.Settings.Config, system.Settings.Setup.Get<StateMachineSetup>().GetOrElse(null!),
        (name, build) => CrashMark.Open(system, dataDirectory, name, build));

    /// <inheritdoc cref="RegisteredAt"/>
    internal static IReadOnlyList<RegisteredStateMachine> RegisteredBy(Config config, StateMachineSetup? setup,
        Func<string, Guid, CrashMark?> openMark)
    {
        var found = new SortedDictionary<string, Func<IReplicatedStateMachine>>(StringComparer.Ordinal);
        foreach (var (name, type) in config.GetConfig(Section).AsEnumerable())
            found[name] = FactoryOf(name, type.GetString());

        // The leader installs a declared map in any format. Only the creation by a write needs format 7.
        foreach (var (map, _) in config.GetConfig(Maps).AsEnumerable())
        {
            if (config.GetString($"{Maps}.{map}.strategy", "") == "paxos")
                found[NameOfMap(map)] = () => new MapStateMachine();
        }

        foreach (var (name, factory) in setup?.Factories ?? Enumerable.Empty<KeyValuePair<string, Func<IReplicatedStateMachine>>>())
            found[name] = factory;
        return [.. found.Select(f => Register(f.Key, f.Value, build => openMark(f.Key, build)))];
    }

    private IReadOnlyDictionary<string, Func<IReplicatedStateMachine>> Factories => factories;

    private static Func<IReplicatedStateMachine> FactoryOf(string name, string type)
    {
        var found = Type.GetType(type) ?? throw new ConsensusConfigurationException(
            $"{Section}.{name} names the type '{type}', which was not found. "
            + "Use an assembly-qualified name, such as \"Shop.Counter, Shop\".");
        return () => (IReplicatedStateMachine)Activator.CreateInstance(found)!;
    }

    private static bool ChangesEmptyMap(Value command)
    {
        try
        {
            return MapStateMachine.ApplyToEmpty(command.Bytes).Version > 0;
        }
        catch (Exception invalid) when (invalid is ArgumentException or InvalidOperationException or InvalidProtocolBufferException)
        {
            return false;
        }
    }

    private static string? FindLocaleProblem(string name, string locale) => locale.Length > 0 && RecordedLocale.Of(locale).Lack is { } lack
        ? $"The state machine '{name}' may compute other results here than on the host that installed it. {lack} Then restart the node. "
            + $"Or implement {nameof(ICultureIndependentStateMachine)}, if the state machine depends on no culture and no time zone."
        : null;

    private static RegisteredStateMachine Register(string name, Func<IReplicatedStateMachine> create, Func<Guid, CrashMark?> openMark)
    {
        if (!StateMachineLimits.IsName(name))
        {
            throw new ConsensusConfigurationException(
                $"The name '{name}' in {Section} must have 1 to {StateMachineLimits.MaxNameLength} characters.");
        }

        string kind;
        IReplicatedStateMachine sample;
        int version;
        try
        {
            sample = create();
            (kind, version) = (sample.Kind, (sample as IVersionedStateMachine)?.Version ?? 1);
        }
        catch (Exception broken)
        {
            throw new ConsensusConfigurationException(
                $"{Section}.{name} cannot be created. It needs a public parameterless constructor, or a StateMachineSetup. "
                + $"{broken.Message}");
        }

        if (version is < 1 or > StateMachineLimits.MaxVersion)
        {
            throw new ConsensusConfigurationException(
                $"The Version of {Section}.{name} is {version}, but must be 1 to {StateMachineLimits.MaxVersion}.");
        }

        // It would otherwise take commands until the voters have no room for more, which may be weeks later.
        if ((sample as ITypedStateMachine)?.FindTypeProblem() is { } problem)
            throw new ConsensusConfigurationException($"The state machine '{name}' cannot be used. {problem}");

        // Opened by a voter's first instance, when the data directory is locked. The library's own state machines need none.
        var build = sample.GetType().Module.ModuleVersionId;
        var mark = sample is ISessionStateMachine ? null : new Lazy<CrashMark?>(() => openMark(build));
        return kind.Length > 0 && PlainText.IsValid(kind, StateMachineLimits.MaxKindLength)
            ? new RegisteredStateMachine(name, kind, () => new MachineAdapter(create(), mark?.Value))
            {
                Version = version,
                FirstVersion = (sample as ISessionStateMachine)?.FirstVersion ?? 1,
                FindLocaleProblem = sample is ICultureIndependentStateMachine ? _ => null : locale => FindLocaleProblem(name, locale),
            }
            : throw new ConsensusConfigurationException(
                $"The Kind of {Section}.{name} has {kind.Length} characters, but must have 1 to {StateMachineLimits.MaxKindLength}.");
    }
}
