using System.Reflection;
using System.Runtime.Serialization;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Hosting;

/// <summary>The types of a marker interface, and their manifests. A manifest is only looked up here, so it cannot load a type.</summary>
internal sealed class JsonManifests
{
    private const int MaxQuotedLength = 200;

    private readonly Dictionary<string, Type> _types = [];
    private readonly Dictionary<Type, string> _manifests = [];

    /// <exception cref="ConsensusConfigurationException">There is no type, or a manifest is empty or not unique.</exception>
    public JsonManifests(Type marker, IEnumerable<Assembly> assemblies)
    {
        Marker = marker;
        var marked = assemblies.Prepend(marker.Assembly).Distinct().SelectMany(assembly => assembly.GetTypes())
            .Where(type => !type.IsAbstract && type.IsAssignableTo(marker));
        foreach (var type in marked.Where(type => !type.ContainsGenericParameters))
            Add(type, type.GetCustomAttribute<JsonManifestAttribute>() is { } pinned ? pinned.Name : type.Name);
        if (_types.Count == 0)
        {
            throw new ConsensusConfigurationException($"No type that implements {marker} was found. Pass the assemblies of your types to "
                + "WithJsonSerializer.");
        }
    }

    public Type Marker { get; }

    public IEnumerable<Type> Types => _manifests.Keys;

    /// <exception cref="SerializationException">Nobody could read the type again.</exception>
    public string ManifestOf(Type type) => _manifests.GetValueOrDefault(type) ?? throw new SerializationException(type.IsGenericType
        ? $"{type} is generic, so the JSON serializer for {Marker.Name} has no manifest for it. Use a type that is not generic."
        : $"The JSON serializer for {Marker.Name} does not know {type}. Pass the assembly {type.Assembly.GetName().Name} to "
            + "WithJsonSerializer.");

    /// <exception cref="SerializationException">No type has the manifest.</exception>
    public Type TypeOf(string? manifest) => _types.GetValueOrDefault(manifest ?? "") ?? throw new SerializationException(
        $"No type of {Marker.Name} has the manifest '{PlainText.Shorten(manifest ?? "", MaxQuotedLength)}'. If the type was renamed, give "
        + "it its former name with [JsonManifest]. If a newer release has added it, complete the rollout.");

    private void Add(Type type, string manifest)
    {
        if (string.IsNullOrWhiteSpace(manifest))
            throw new ConsensusConfigurationException($"The [JsonManifest] of {type} is empty. Give it a name.");
        if (!_types.TryAdd(manifest, type))
        {
            throw new ConsensusConfigurationException($"{_types[manifest]} and {type} have the same manifest '{manifest}'. Give the one "
                + "that has not been stored yet another name with [JsonManifest].");
        }

        _manifests.Add(type, manifest);
    }
}
