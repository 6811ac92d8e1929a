using System.Reflection;
using System.Runtime.Loader;
using Mono.Cecil;
using Xunit;

namespace Akka.Consensus.Tests.Clustering;

/// <summary>A second copy of Akka.NET, this library and these tests, in which some of Akka's private types have other names.</summary>
/// <param name="renamed">Each type's assembly, and its name in the namespace of that name. A slash precedes a nested type.</param>
internal sealed class AlteredAkka(params (string Assembly, string Type)[] renamed) : AssemblyLoadContext(nameof(AlteredAkka))
{
    /// <summary>The version that the copy of the assembly Akka reports; null for its own.</summary>
    public Version? Version { get; init; }

    /// <summary>Runs the copy of a static method.</summary>
    public Task RunAsync(Func<Task> scenario)
    {
        var tests = LoadFromAssemblyName(scenario.Method.Module.Assembly.GetName());
        return (Task)tests.ManifestModule.ResolveMethod(scenario.Method.MetadataToken)!.Invoke(null, null)!;
    }

    protected override Assembly? Load(AssemblyName assemblyName)
    {
        // The other libraries are copied too. Protobuf, for one, caches types by name, and would break the tests outside this context.
        var name = assemblyName.Name!;
        var path = Path.Combine(AppContext.BaseDirectory, $"{name}.dll");
        if (name.StartsWith("xunit", StringComparison.Ordinal) || !File.Exists(path))
            return null;
        var types = renamed.Where(type => type.Assembly == name).Select(type => $"{name}.{type.Type}").ToList();
        var version = name == "Akka" ? Version : null;
        return types.Count == 0 && version is null ? LoadFromAssemblyPath(path) : LoadAltered(path, types, version);
    }

    private Assembly LoadAltered(string path, List<string> types, Version? version)
    {
        using var resolver = new DefaultAssemblyResolver();
        resolver.AddSearchDirectory(AppContext.BaseDirectory);
        using var module = ModuleDefinition.ReadModule(path, new ReaderParameters { AssemblyResolver = resolver });
        module.Assembly.Name.Version = version ?? module.Assembly.Name.Version;
        foreach (var name in types)
        {
            var type = module.GetType(name);
            Assert.True(type is not null, $"This version of Akka.NET has no type {name}.");
            type.Name += "Renamed";
        }

        using var image = new MemoryStream();
        module.Write(image);
        image.Position = 0;
        return LoadFromStream(image);
    }
}
