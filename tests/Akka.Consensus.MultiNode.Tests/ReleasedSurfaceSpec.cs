using System.CommandLine;
using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using System.Text.RegularExpressions;
using Akka.Configuration.Hocon;
using Akka.Consensus.Cli;
using Akka.Consensus.Telemetry;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests;

/// <summary>
/// What scripts, configurations and dashboards rely on, and no analyzer sees. <c>released.txt</c> records it, so that nothing goes by
/// accident. A program that follows the manual of 2.0 must keep working: delete a line that it needs only where users gain, and put the
/// upgrade step into the changelog. Any other line may be deleted freely. For a release, run this spec with AKKA_CONSENSUS_RELEASE=1,
/// which appends what is new.
/// </summary>
public sealed partial class ReleasedSurfaceSpec
{
    private const string TypePrefix = "type ";

    [Fact]
    public void Everything_that_is_recorded_as_released_should_be_there()
    {
        var file = Path.Combine(Repository.Root, "tests", "Akka.Consensus.MultiNode.Tests", "released.txt");
        string[] present =
        [
            .. CommandsOf(CommandTree.Build(), "akka-consensus"), .. Codes(), .. Variables(), .. JsonFields(), .. Instruments(),
            .. KeysOf(Consensus.DefaultConfig().GetConfig("akka.consensus").Root, "akka.consensus"),
            .. KeysOf(Consensus.DefaultConfig().GetConfig("akka.coordination").Root, "akka.coordination"),
        ];
        if (Environment.GetEnvironmentVariable("AKKA_CONSENSUS_RELEASE") == "1")
            File.AppendAllLines(file, [.. present.Concat(TypesInHocon()).Except(File.ReadAllLines(file))]);

        // What was required may become optional.
        var gone = File.ReadAllLines(file).Except(present).Where(line => !present.Contains(Line(line, isRequired: false)))
            .Where(line => !line.StartsWith(TypePrefix, StringComparison.Ordinal) || Type.GetType(line[TypePrefix.Length..]) is null);

        Assert.Empty(gone);
    }

    private static IEnumerable<string> CommandsOf(Command command, string path) =>
    [
        $"command {path}",
        .. command.Arguments.Select((argument, i) => Line($"argument {path} #{i + 1}", argument.Arity.MinimumNumberOfValues > 0)),
        .. command.Options.Where(o => !o.Hidden).SelectMany(option => option.Aliases.Prepend(option.Name)
            .Select(name => Line($"flag {path} {name}{(option.ValueType == typeof(bool) ? "" : " VALUE")}", option.Required))),
        .. command.Subcommands.Where(c => !c.Hidden).SelectMany(c => CommandsOf(c, $"{path} {c.Name}")),
    ];

    // What is optional must stay so.
    private static string Line(string text, bool isRequired) => isRequired ? text : $"{text} optional";

    private static IEnumerable<string> Codes() =>
        typeof(ExitCodes).GetFields().Select(code => $"exit {code.Name} {code.GetRawConstantValue()}");

    private static IEnumerable<string> Variables() => Sources("*.cs")
        .SelectMany(file => Variable().Matches(File.ReadAllText(file))).Select(found => $"variable {found.Value}").Distinct().Order();

    private static IEnumerable<string> JsonFields()
    {
        var context = new JsonContext(new JsonSerializerOptions(JsonSerializerDefaults.Web));
        return typeof(JsonContext).GetProperties().Select(p => p.GetValue(context)).OfType<JsonTypeInfo>()
            .SelectMany(type => type.Properties.Select(field => $"json {type.Type.Name} {field.Name} {KindOf(field.PropertyType)}"));

        static string KindOf(Type type) => Nullable.GetUnderlyingType(type) is { } inner ? KindOf(inner)
            : type.IsGenericType ? $"[{KindOf(type.GenericTypeArguments[0])}]"
            : type == typeof(int) || type == typeof(long) || type == typeof(double) ? "Number"
            : type.Name;
    }

    private static List<string> Instruments()
    {
        Type[] types = [.. typeof(Consensus).Assembly.GetTypes(), .. typeof(Hosting.ConsensusOptions).Assembly.GetTypes()];
        foreach (var type in types.Where(t => t.Name.EndsWith("Instruments", StringComparison.Ordinal)))
            RuntimeHelpers.RunClassConstructor(type.TypeHandle);
        List<Instrument> all = [];
        using var listener = new MeterListener { InstrumentPublished = (instrument, _) => all.Add(instrument) };
        listener.Start();
        return [.. all.Where(i => i.Meter == ConsensusTelemetry.Meter).Select(i => $"instrument {i.Meter.Name} {i.Name} {i.Unit}".Trim())];
    }

    private static IEnumerable<string> KeysOf(HoconValue value, string path) => value.IsObject() && value.GetObject().Items.Count > 0
        ? value.GetObject().Items.SelectMany(item => KeysOf(item.Value, $"{path}.{item.Key}"))
        : [$"key {path}"];

    private static IEnumerable<string> TypesInHocon() =>
        Sources("*.conf").Concat(Directory.EnumerateFiles(Path.Combine(Repository.Root, "hocon"), "*.conf"))
            .SelectMany(file => TypeName().Matches(File.ReadAllText(file))).Select(found => TypePrefix + found.Value).Distinct().Order();

    private static IEnumerable<string> Sources(string pattern) =>
        Directory.EnumerateFiles(Path.Combine(Repository.Root, "src"), pattern, SearchOption.AllDirectories)
            .Where(file => !file.Split(Path.DirectorySeparatorChar).Any(folder => folder is "bin" or "obj"));

    [GeneratedRegex("AKKA_CONSENSUS(?!_DEMO|_COMPARE)(_[A-Z]+)+")]
    private static partial Regex Variable();

    [GeneratedRegex(@"Akka\.Consensus[\w.]+, [Aa]kka[\w.-]+\w")]
    private static partial Regex TypeName();
}
