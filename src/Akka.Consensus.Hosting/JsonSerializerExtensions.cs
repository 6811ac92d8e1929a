using System.Reflection;
using System.Text.Json;
using Akka.Actor;
using Akka.Consensus.Serialization;
using Akka.DependencyInjection;
using Akka.Hosting;
using Akka.Serialization;
using Microsoft.Extensions.Hosting;

namespace Akka.Consensus.Hosting;

/// <summary>Serializes the application's operations, results, states and messages with System.Text.Json.</summary>
public static class JsonSerializerExtensions
{
    private const int LastOfAkka = 40;

    // Akka.NET 1.6 uses further ids. Journals that release 0.7 wrote may have them.
    private const int LastReservedByAkka = 100;

    // Akka.Consensus.Replication.Strategies registers its serializer only when the maps start.
    private const int OfMaps = 2712;

    /// <summary>
    /// Binds System.Text.Json to the types that implement a marker interface. The serializer reads no other type, so it can be combined
    /// with <see cref="HardeningExtensions.WithHardenedSerialization"/>. A type is stored under its simple name, or under its
    /// <see cref="JsonManifestAttribute"/>. The host fails to start if two types have the same name, or if the identifier is taken.
    /// Members can be of the types <see cref="IActorRef"/>, <see cref="ActorPath"/> and <see cref="Address"/>.
    /// A value that would not be read back as it is gets refused, with the name of the member.
    /// </summary>
    /// <remarks>
    /// For an operation that loses data or changes its class, <c>ExecuteAsync</c> and <c>CommitAsync</c> throw an <c>ArgumentException</c>,
    /// and <c>TryChange</c> returns false. Such a result aborts its transaction. For a message, an event or a snapshot, the serializer
    /// throws a <c>SerializationException</c>. Mark a cache with <c>[JsonIgnore]</c> or <c>[NonSerialized]</c>.
    /// <para>The host also fails to start if a type implements two markers that have separate serializers. A type of which no value can be
    /// stored fails the start in the environments Development and Testing, and is logged as an error in any other.</para>
    /// </remarks>
    /// <typeparam name="TMarker">The marker interface. Generic types that implement it cannot be serialized.</typeparam>
    /// <param name="builder">The ActorSystem's builder.</param>
    /// <param name="identifier">The serializer's id. Journals store it, so never change it. 0 to 100, 2711 and 2712 are reserved.</param>
    /// <param name="options">Null for the defaults of System.Text.Json. Later releases must still read what these options write.</param>
    /// <param name="assemblies">Further assemblies with such types. The marker's own assembly is always searched.</param>
    public static AkkaConfigurationBuilder WithJsonSerializer<TMarker>(this AkkaConfigurationBuilder builder, int identifier,
        JsonSerializerOptions? options = null, params Assembly[] assemblies)
        where TMarker : class
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(assemblies);
        var marker = typeof(TMarker);
        if (!marker.IsInterface)
            throw new ConsensusConfigurationException($"{marker} is not an interface. Pass a marker interface to WithJsonSerializer.");
        if (identifier is (>= 0 and <= LastOfAkka) or ConsensusSerializer.Id or OfMaps)
        {
            throw new ConsensusConfigurationException($"The serializer id {identifier} for {marker} is reserved. Akka.NET reserves 0 to "
                + $"{LastReservedByAkka}, and Akka.Consensus uses {ConsensusSerializer.Id} and {OfMaps}. Choose another id, such as 7001.");
        }

        var manifests = new JsonManifests(marker, assemblies);
        var copy = options is null ? JsonSerializerOptions.Default : new JsonSerializerOptions(options);
        return builder
            .WithCustomSerializer($"json-{identifier}", [marker], system => new MarkedJsonSerializer(system, identifier, manifests, copy))
            .StartActors((system, _) =>
            {
                RequireNoClash((ExtendedActorSystem)system, identifier, manifests);
                WarnIfReserved(system, identifier, marker);
                JudgeTypes(system, manifests);
            });
    }

    /// <summary>
    /// A deployment may never serialize such a type, or only read it from old events, so it must still start. Each write is refused there.
    /// </summary>
    private static void JudgeTypes(ActorSystem system, JsonManifests manifests)
    {
        var problems = manifests.Types
            .Select(type => (system.Serialization.FindSerializerForType(type) as MarkedJsonSerializer)?.FindProblem(type))
            .OfType<string>().Order(StringComparer.Ordinal).ToList();
        if (problems is [])
            return;
        var message = $"The JSON serializer cannot store {problems.Count} of the types of {manifests.Marker.Name}. If such a type is never "
            + $"stored or sent, remove the interface from it.{Environment.NewLine}{string.Join(Environment.NewLine, problems)}";
        var environment = DependencyResolver.For(system).Resolver.GetService<IHostEnvironment>()?.EnvironmentName;
        var refuses = system.Settings.Config.GetBoolean("akka.consensus.transactions.refuse-dropped-data", @default: true);
        if (refuses && environment is not null && DevelopmentEnvironments.Include(environment))
            throw new ConsensusConfigurationException(message);
        system.ConsensusLog().Error("{0}", message);
    }

    private static void WarnIfReserved(ActorSystem system, int identifier, Type marker)
    {
        if (identifier is > LastOfAkka and <= LastReservedByAkka)
        {
            system.ConsensusLog().Warning("The serializer id {0} for {1} may clash with a serializer of Akka.NET 1.6, because Akka.NET "
                + "reserves 0 to {2}. If no journal or running node uses this id yet, choose another, such as 7001. Otherwise keep it, "
                + "because the data cannot be read under another id.", identifier, marker, LastReservedByAkka);
        }
    }

    /// <summary>Akka lets one serializer replace another, and which one wins can differ between processes.</summary>
    private static void RequireNoClash(ExtendedActorSystem system, int identifier, JsonManifests manifests)
    {
        foreach (var other in SerializersOf(system))
        {
            var others = (other as MarkedJsonSerializer)?.Manifests;
            if (others == manifests)
                continue;
            if (other.Identifier == identifier)
            {
                var owner = others is null ? $"{other.GetType()}" : $"the JSON serializer for {others.Marker}";
                throw new ConsensusConfigurationException($"The serializer id {identifier} for {manifests.Marker} is taken by {owner}. "
                    + "Choose another id, or remove that serializer if this one replaces it.");
            }

            if (others?.Types.FirstOrDefault(manifests.Marker.IsAssignableFrom) is { } shared)
            {
                throw new ConsensusConfigurationException($"{shared} implements both {manifests.Marker} and {others.Marker}, which have "
                    + "separate JSON serializers. Let it implement only one of them.");
            }
        }
    }

    /// <summary>Akka does not list its serializers, so they are created again in the way that Akka creates them.</summary>
    private static IEnumerable<Serializer> SerializersOf(ExtendedActorSystem system)
    {
        var config = system.Settings.Config;
        var settings = config.GetConfig("akka.actor.serialization-settings");
        var configured =
            from entry in config.GetConfig("akka.actor.serializers").AsEnumerable()
            let type = Type.GetType(entry.Value.GetString())
            where type is not null
            let arguments = settings?.GetConfig(entry.Key) is { IsEmpty: false } own ? [system, own] : new object[] { system }
            select (Serializer)Activator.CreateInstance(type, arguments)!;
        var inCode = system.Settings.Setup.Get<SerializationSetup>().Value.CreateSerializers(system);
        return inCode.Select(details => details.Serializer).Concat(configured);
    }
}
