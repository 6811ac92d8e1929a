using System.Collections.Frozen;
using System.Runtime.ExceptionServices;
using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Journal;
using Akka.Consensus.Seats.Database;

namespace Akka.Consensus;

/// <summary>
/// Names the settings in a message as the application writes them. Our messages use the keys of HOCON, and the calls of Akka.Hosting. An
/// application with <c>AddConsensus</c> has neither, so its logs, health checks and exceptions pass through here. Immutable.
/// </summary>
/// <param name="Section">The path of the section that was passed to <c>AddConsensus</c>; null in any other application.</param>
internal sealed partial record SettingNames(string? Section)
{
    /// <summary>The key under which <c>AddConsensus</c> records its section.</summary>
    public const string SectionKey = "akka.consensus-section";

    /// <summary>Begins the ids of the sections in which <c>AddConsensus</c> names the tables of the seats.</summary>
    public const string SeatsPlugin = "akka.persistence.consensus-seats";

    /// <summary>The keys whose options have other words.</summary>
    public static readonly FrozenDictionary<string, string> Renamed = new Dictionary<string, string>
    {
        ["data-dir"] = "DataDirectory",
        ["witness-dir"] = "WitnessDirectory",
        ["client.session-ttl"] = "SessionTimeToLive",
    }.ToFrozenDictionary();

    private const string Root = "akka.consensus.";

    // Each is replaced before the keys are. A key in braces is one of AddConsensus itself.
    private static readonly (string Usual, string Own)[] Phrases =
    [
        (DurabilityCheck.Waiver, $"set {Root}journal.assume-durable = on"),
        (SeatRows.OtherPlugins, "by passing that one to AddConsensus (persistent actors then need WithSqlPersistence for the former one)"),
        ("turn on the plugin's auto-initialize", "set {CreateTables} to true"),
        ("turn off the plugin's auto-initialize", "set {CreateTables} to false"),
        ("give the plugin other table names", "set {TablePrefix}"),
        ("call WithConsensusForDevelopment", "set {Development} to true"),
        ("WithConsensusForDevelopment", "{Development}"),
        ("the hostname of WithRemoting (akka.remote.dot-netty.tcp.public-hostname)", "{Host}"),
        ("akka.remote.dot-netty.tcp.public-hostname", "{Host}"),
        ("akka.remote.dot-netty.tcp.hostname", "{Host}"),
        ("akka.remote.dot-netty.tcp.port", "{Port}"),
        ($"{Root}in-database", "AddConsensus"),
        ($"{SeatsPlugin}.journal", "the database"),
        ("Pass its section to WithConsensus, as in WithConsensus(configuration.GetSection(\"Consensus\")), or set", "Set"),
        ("their section to WithConsensus", "their section to AddConsensus"),
        ("a StateMachineSetup", "the option StateMachines"),
        ("after AddAkka", "after AddConsensus"),
        ("the tables of Akka.Persistence", "the tables of AddConsensus"),
    ];

    /// <summary>Changes no message.</summary>
    public static SettingNames OfHocon { get; } = new(Section: null);

    /// <summary>Each way in which a message may write a key, with that key below <c>akka.consensus</c>.</summary>
    private static FrozenDictionary<string, string> Keys => field ??= ReadKeys();

    public static SettingNames Of(Config config) => new(config.GetString(SectionKey));

    public static SettingNames Of(ActorSystem system) => Of(system.Settings.Config);

    /// <summary>One part of a key as an option's name: MaxQueries for max-queries.</summary>
    public static string Capitalized(string key) =>
        string.Concat(key.Split('-', StringSplitOptions.RemoveEmptyEntries).Select(word => char.ToUpperInvariant(word[0]) + word[1..]));

    /// <summary>The message for this application.</summary>
    public string In(string message)
    {
        if (Section is null)
            return message;
        foreach (var (usual, own) in Phrases.Where(phrase => message.Contains(phrase.Usual, StringComparison.Ordinal)))
            message = message.Replace(usual, OwnKey().Replace(own, key => $"{Section}:{key.Groups[1]}"), StringComparison.Ordinal);
        return Mention().Replace(message, Rename);
    }

    /// <summary>Runs a step of the start, and rewords its refusal.</summary>
    public T Run<T>(Func<T> step)
    {
        try
        {
            return step();
        }
        catch (Exception refusal) when (refusal is ConsensusConfigurationException or JournalException
            && In(refusal.Message) is var message && message != refusal.Message)
        {
            Exception reworded = refusal switch
            {
                JournalCorruptException => new JournalCorruptException(message, refusal.InnerException),
                JournalException => new JournalException(message, refusal.InnerException),
                _ => new ConsensusConfigurationException(message),
            };
            throw ExceptionDispatchInfo.SetRemoteStackTrace(reworded, refusal.StackTrace ?? "");
        }
    }

    private static FrozenDictionary<string, string> ReadKeys()
    {
        var leaves = ReferenceConfig.Read().GetConfig("akka.consensus").Leaves().Select(leaf => leaf.Path).ToList();
        var keys = leaves.Concat(["tls", "state-machines"]).ToDictionary(key => Root + key, key => key);

        // After the first key, a message often shortens the others. Akka's own keys and ordinary words must not be taken for those.
        var shortened = leaves.Where(key => key.Split('.') is [_] or ["client" or "seats" or "transactions" or "tls", _])
            .SelectMany(key => new[] { key, key.Split('.')[^1] }.Distinct(), (key, text) => (Key: key, Text: text))
            .Where(form => form.Text.Contains('-', StringComparison.Ordinal) && form.Key is not "in-database");
        foreach (var same in shortened.GroupBy(form => form.Text).Where(same => same.Count() == 1))
            keys[same.Key] = same.Single().Key;
        return keys.ToFrozenDictionary();
    }

    // Not within a flag, a path, an address, or a name in quotation marks.
    [GeneratedRegex("""(?<![-\w./:#'"`])(?<key>(?>[a-z]+([-.][a-z]+)+))(?![-\w/'"`])( = (\[(?<value>[^]]*)\]|(?<value>\w+)))?""")]
    private static partial Regex Mention();

    [GeneratedRegex(@"\{(\w+)\}")]
    private static partial Regex OwnKey();

    private string Rename(Match mention)
    {
        const string Machines = $"{Root}state-machines.";
        var (text, value) = (mention.Groups["key"].Value, mention.Groups["value"]);
        if (text.StartsWith(Machines, StringComparison.Ordinal))
            return $"{Section}:StateMachines:{mention.Value[Machines.Length..]}";
        if (!Keys.TryGetValue(text, out var key))
            return mention.Value;
        var name = $"{Section}:{Renamed.GetValueOrDefault(key) ?? string.Join(':', key.Split('.').Select(Capitalized))}";
        return value.Success ? $"{name}={value.Value switch { "on" => "true", "off" => "false", var other => other }}" : name;
    }
}
