using System.Collections;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using Akka.Remote.Transport.DotNetty;

namespace Akka.Consensus;

/// <summary>A voter's TLS and secrets take effect, or the voter does not start. No message shows a secret.</summary>
internal static class Protections
{
    private const string Section = "akka.consensus";
    private const string Certificate = "tls.certificate";
    private const string AllowedNames = "tls.allowed-names";

    private static readonly string[] Keys = [Secrets.OperatorKey, Secrets.GroupKeyKey, Certificate, AllowedNames];

    /// <param name="system">The complete configuration of a voter's ActorSystem.</param>
    /// <param name="tls">Akka's TLS settings that were given in code; null if there are none.</param>
    /// <exception cref="ConsensusConfigurationException">A protection is missing, ignored or weak.</exception>
    public static void Require(Config system, DotNettySslSetup? tls = null)
    {
        RefuseMisplaced(system);

        // A developer's machine may have the settings of production, which development mode does not read.
        if (!IsForDevelopment(system))
        {
            RefuseHidden(system);
            RefuseIgnored(system, "environment variable", Environment.GetEnvironmentVariables().Cast<DictionaryEntry>()
                .Select(entry => KeyValuePair.Create((string)entry.Key, (string?)entry.Value)));
            Secrets.RefuseWeak(system);
        }

        PlaintextListening.Check(system, tls);
    }

    public static bool IsForDevelopment(Config system) => system.GetSwitch($"{Section}.development");

    /// <summary>Whether the settings are those of a node, which votes or may be asked to.</summary>
    public static bool IsVoter(Config system) => system.GetString($"{Section}.node-id", "") is [_, ..]
        || system.GetString($"{Section}.name", "") is [_, ..]
        || (system.GetSwitch($"{Section}.in-database") && !system.GetSwitch($"{Section}.client-only"));

    /// <summary>Whether a key below <c>akka.consensus</c> is that of a protection which is not in effect.</summary>
    public static bool IsMissing(Config system, string key) => key switch
    {
        Secrets.OperatorKey or Secrets.GroupKeyKey => Secrets.TextOf(system, key).Length == 0,
        Certificate => string.IsNullOrEmpty(system.GetString($"{Section}.{key}", "")),
        AllowedNames => !IsMissing(system, Certificate) && system.GetStringList($"{Section}.{key}", []).Count == 0,
        _ => false,
    };

    /// <summary>Refuses an entry such as <c>Consensus:GroupKey</c> that names a protection which is not in effect.</summary>
    /// <param name="system">The configuration of the ActorSystem.</param>
    /// <param name="kind">What the entries are, such as "environment variable".</param>
    /// <param name="entries">Their names and values.</param>
    public static void RefuseIgnored(Config system, string kind, IEnumerable<KeyValuePair<string, string?>> entries)
    {
        var hasAkkasTls = TransportCheck.HasAkkasTls(system, TransportCheck.Usual);
        var missing = Keys.Where(key => IsMissing(system, key) && !(key == Certificate && hasAkkasTls)).ToList();
        foreach (var (name, value) in entries)
        {
            // An entry with any other prefix may be meant for another group.
            string[] spellings = [Secrets.Letters(name), Secrets.Letters($"akka.{name}")];
            if (missing.Find(key => spellings.Contains(Secrets.Letters($"{Section}.{key}"))) is not { } key)
                continue;
            throw new ConsensusConfigurationException(string.IsNullOrEmpty(value)
                ? $"The {kind} {name} is empty, so this voter would have no {key}. Give it a value, or remove it."
                : $"The {kind} {name} has no effect, so this voter would have no {key}. Pass its section to WithConsensus, as in "
                    + $"WithConsensus(configuration.GetSection(\"Consensus\")), or set {Section}.{key}. If the {kind} is not meant for "
                    + "this process, remove it.");
        }
    }

    /// <summary>Refuses a protection that is missing because HOCON has it at a wrong path or in a wrong form.</summary>
    private static void RefuseMisplaced(Config system)
    {
        foreach (var key in Keys.Where(key => IsMissing(system, key)))
        {
            if (system.Leaves().FirstOrDefault(leaf => Names(leaf.Path, key) && IsSet(leaf.Value)).Path is not { } path)
                continue;
            var form = key == AllowedNames ? "a list" : "one string";
            throw new ConsensusConfigurationException($"The setting {path} has no effect, so this voter would have no {key}. "
                + $"Set {Section}.{key} to {form}, or remove the setting.");
        }
    }

    /// <summary>Whether a path can only mean this protection. An application or another module may have keys of the same name.</summary>
    private static bool Names(string path, string key)
    {
        var words = Array.ConvertAll(path.Split('.'), Secrets.Letters);
        var name = Array.ConvertAll(key.Split('.'), Secrets.Letters);
        return words.AsSpan().EndsWith(name) && words[..^name.Length] switch
        {
            [] => key is Secrets.OperatorKey or Secrets.GroupKeyKey,
            ["akka"] or ["consensus" or "akkaconsensus", ..] => true,
            ["akka", .. var rest] => key == Secrets.OperatorKey || rest.Contains("consensus"),
            _ => false,
        };
    }

    private static bool IsSet(HoconValue value) => value.GetString() is [_, ..] || value.IsArray();

    private static void RefuseHidden(Config system)
    {
        foreach (var key in Keys.Where(key => IsMissing(system, key)))
        {
            for (var lower = system.Fallback; lower is not null; lower = lower.Fallback)
            {
                if (lower.GetValue($"{Section}.{key}") is { } value && IsSet(value))
                {
                    throw new ConsensusConfigurationException($"{Section}.{key} is empty, which hides the value of another option, file or "
                        + "variable. Remove the empty setting. To run without that protection, remove both.");
                }
            }
        }
    }
}
