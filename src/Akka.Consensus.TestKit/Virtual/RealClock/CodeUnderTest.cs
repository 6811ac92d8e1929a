using System.Reflection;
using System.Text.Json.Nodes;
using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Akka.Consensus.TestKit.Virtual;

/// <summary>
/// The methods that a test can reach in its own assembly and in the projects that it references. The runtime raises no event when code
/// reads the clock, so their IL is searched instead.
/// </summary>
internal sealed class CodeUnderTest
{
    private static readonly string[] StreamOperators = ["Throttle", "Delay", "IdleTimeout", "KeepAlive", "BackpressureTimeout"];

    private static readonly HashSet<string> Clocks =
    [
        "DateTime.UtcNow", "DateTime.Now", "DateTime.Today", "DateTimeOffset.UtcNow", "DateTimeOffset.Now", "Environment.TickCount",
        "Environment.TickCount64", "Stopwatch.Elapsed", "Stopwatch.ElapsedMilliseconds", "Stopwatch.ElapsedTicks",
        "Stopwatch.GetTimestamp", "Stopwatch.GetElapsedTime", "TimeProvider.System",
    ];

    // Cecil reads lazily, and is not thread-safe.
    private static readonly Lock Gate = new();
    private static readonly Dictionary<string, ModuleDefinition> Modules = [];
    private static readonly Dictionary<string, string> Projects = FindProjects();

    private readonly HashSet<MethodInfo> _entries = [];

    /// <summary>Adds a delegate that the simulation runs, and the delegates and objects that it has captured.</summary>
    public void Add(Delegate entry)
    {
        if (!_entries.Add(entry.Method))
            return;

        // The static fields cache the lambdas of the class's other tests.
        var fields = entry.Target?.GetType().GetFields(BindingFlags.Instance | BindingFlags.Public) ?? [];
        foreach (var captured in fields.Select(field => field.GetValue(entry.Target)).OfType<object>())
        {
            if (captured is Delegate inner)
                Add(inner);
            else
                _entries.UnionWith(captured.GetType().GetRuntimeMethods().Where(method => method.IsVirtual));
        }
    }

    /// <summary>Describes each read of the real clock, with its place.</summary>
    public List<string> FindClockReads() => FindCalls((method, step, called) =>
        called.DeclaringType.Namespace is "System" or "System.Diagnostics" && Clocks.Contains(NameOf(called))
            ? $"{NameOf(method)} reads {NameOf(called)}{LineOf(method, step)}"
            : null);

    /// <summary>The first operator of Akka.Streams that reads the real clock; null if there is none.</summary>
    public string? FindStreamOperator() => FindCalls((_, _, called) =>
        called.DeclaringType.Namespace == "Akka.Streams.Dsl" && StreamOperators.Contains(called.Name) ? called.Name : null)
        .FirstOrDefault();

    /// <summary>The files of the projects, by assembly name. This library's own code uses the simulation's clock.</summary>
    private static Dictionary<string, string> FindProjects()
    {
        var kit = typeof(CodeUnderTest).Assembly;
        var ours = kit.GetReferencedAssemblies().Append(kit.GetName()).Select(name => name.Name);
        var names =
            from file in $"{AppContext.GetData("APP_CONTEXT_DEPS_FILES")}".Split(';').Where(File.Exists)
            let manifest = JsonNode.Parse(File.ReadAllText(file))!
            from target in manifest["targets"]!.AsObject()
            from library in target.Value!.AsObject()
            where (string?)manifest["libraries"]?[library.Key]?["type"] == "project"
            from assembly in library.Value!["runtime"]?.AsObject() ?? []
            select Path.GetFileNameWithoutExtension(assembly.Key);
        return names.Except(ours).ToDictionary(name => name!, name => Path.Combine(AppContext.BaseDirectory, $"{name}.dll"));
    }

    private static ModuleDefinition? Open(string? path) => !File.Exists(path) ? null
        : Modules.GetValueOrDefault(path) ?? (Modules[path] = ModuleDefinition.ReadModule(path, new ReaderParameters
        {
            InMemory = true,
            SymbolReaderProvider = new DefaultSymbolReaderProvider(throwIfNoSymbol: false),
            ThrowIfSymbolsAreNotMatching = false,
        }));

    private static TypeDefinition? Resolve(TypeReference type) => type.IsGenericParameter ? null
        : type.GetElementType() as TypeDefinition
            ?? Open(Projects.GetValueOrDefault(type.Scope?.Name ?? ""))?.GetType(type.GetElementType().FullName);

    private static MethodDefinition? Resolve(MethodReference method) =>
        Resolve(method.DeclaringType) is { } type ? MetadataResolver.GetMethod(type.Methods, method.GetElementMethod()) : null;

    /// <summary>A type that is created, or named to a container, to Props or to an async builder, may get any virtual call.</summary>
    private static IEnumerable<MethodDefinition?> UsedBy(object operand) => operand switch
    {
        GenericInstanceMethod generic => generic.GenericArguments.SelectMany(UsedBy).Append(Resolve(generic)),
        MethodReference { Name: ".ctor" } constructor => UsedBy(constructor.DeclaringType),
        MethodReference method => [Resolve(method)],
        FieldReference field => Resolve(field.DeclaringType)?.Methods.Where(method => method.Name == ".cctor") ?? [],
        TypeReference type => Resolve(type)?.Methods.Where(method => method.IsVirtual || method.IsConstructor) ?? [],
        _ => [],
    };

    /// <summary>The compiler moves lambdas and async methods into members whose names contain the original's in angle brackets.</summary>
    private static string NameOf(MethodReference method)
    {
        var (name, type) = (method.Name, method.DeclaringType);
        for (; type is { Name: ['<', ..], IsNested: true }; type = type.DeclaringType)
            name = name.StartsWith('<') ? name : type.Name;
        return $"{type.Name}.{name.TrimStart('<').Split('>')[0]}".Replace(".get_", ".", StringComparison.Ordinal);
    }

    /// <summary>Empty if the assembly has no symbols.</summary>
    private static string LineOf(MethodDefinition method, Instruction step) =>
        method.DebugInformation.SequencePoints.LastOrDefault(point => !point.IsHidden && point.Offset <= step.Offset) is { } line
            ? $" at {line.Document.Url}:{line.StartLine}"
            : "";

    private List<string> FindCalls(Func<MethodDefinition, Instruction, MethodReference, string?> describe)
    {
        lock (Gate)
        {
            var findings = new List<string>();
            var seen = new HashSet<MethodDefinition>();
            var pending = new Queue<MethodDefinition?>(_entries
                .Where(entry => entry.DeclaringType is not null && (entry.Module == _entries.First().Module
                    || Projects.ContainsKey(entry.Module.Assembly.GetName().Name!)))
                .Select(entry => Open(entry.Module.Assembly.Location)?.LookupToken(entry.MetadataToken) as MethodDefinition));
            while (pending.TryDequeue(out var method))
            {
                if (method is not { HasBody: true } || !seen.Add(method))
                    continue;
                foreach (var step in method.Body.Instructions)
                {
                    if (step.Operand is MethodReference called && describe(method, step, called) is { } finding)
                        findings.Add(finding);
                    foreach (var used in UsedBy(step.Operand))
                        pending.Enqueue(used);
                }
            }

            return [.. findings.Distinct()];
        }
    }
}
