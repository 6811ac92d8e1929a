using YamlDotNet.Core;
using YamlDotNet.Serialization;
using YamlDotNet.Serialization.NamingConventions;

namespace Akka.Consensus.MultiNode.Tests.Nodes;

/// <summary>The parts of docker-compose.yml that the tests check.</summary>
public sealed class ComposeFile
{
    public Dictionary<string, ComposeService> Services { get; init; } = [];

    public Dictionary<string, object?> Volumes { get; init; } = [];

    /// <summary>The services that run a node.</summary>
    public IReadOnlyDictionary<string, ComposeService> Nodes =>
        Services.Where(s => s.Value.Command.FirstOrDefault() == "node").ToDictionary(s => s.Key, s => s.Value);

    public static ComposeFile Read()
    {
        using var text = File.OpenText(Path.Combine(Repository.Root, "docker-compose.yml"));
        return new DeserializerBuilder().WithNamingConvention(UnderscoredNamingConvention.Instance).IgnoreUnmatchedProperties().Build()
            .Deserialize<ComposeFile>(new MergingParser(new Parser(text)));
    }
}

/// <summary>A service of the compose file.</summary>
public sealed class ComposeService
{
    public ComposeBuild Build { get; init; } = new();

    public string Restart { get; init; } = "";

    public string StopGracePeriod { get; init; } = "";

    public string Hostname { get; init; } = "";

    public List<string> Command { get; init; } = [];

    public Dictionary<string, string> Environment { get; init; } = [];

    public ComposeHealthcheck? Healthcheck { get; init; }

    public object? DependsOn { get; init; }

    public List<string> Volumes { get; init; } = [];

    /// <summary>The mount sources, by container path.</summary>
    public IReadOnlyDictionary<string, string> Mounts => Volumes.Select(v => v.Split(':')).ToDictionary(v => v[1], v => v[0]);

    /// <summary>The values of an option in the service's command.</summary>
    public IReadOnlyList<string> ValuesOf(string option) =>
        [.. Command.Zip(Command.Skip(1), (name, value) => (name, value)).Where(p => p.name == option).Select(p => p.value)];

    /// <summary>The host file that is mounted at a container path.</summary>
    public string OnHost(string path) =>
        Path.GetFullPath(Path.Combine(Repository.Root, Mounts[path[..path.LastIndexOf('/')]], Path.GetFileName(path)));
}

/// <summary>The build section of a service.</summary>
public sealed class ComposeBuild
{
    public string Context { get; init; } = "";

    public string Dockerfile { get; init; } = "";
}

/// <summary>The health check of a service.</summary>
public sealed class ComposeHealthcheck
{
    public List<string> Test { get; init; } = [];

    public string Timeout { get; init; } = "";
}
