using System.Text.RegularExpressions;
using Akka.Configuration;
using Akka.Configuration.Hocon;

namespace Akka.Consensus;

/// <summary>
/// Finds our settings at paths where nothing reads them, such as <c>consensus.operator-secret</c> without <c>akka</c>.
/// <see cref="UnknownKeys"/> cannot see those. A setting is not reported if the correct path has the same value: an application may keep
/// its settings anywhere, and copy them.
/// </summary>
internal static partial class MisplacedSettings
{
    private const string Section = "akka.consensus";

    // A substitution can make an object contain itself.
    private const int MaxDepth = 8;

    /// <summary>Our keys, by their letters.</summary>
    private static readonly Dictionary<string, string> Known = Leaves(ReferenceConfig.Read().GetConfig(Section).Root, [])
        .Select(leaf => string.Join('.', leaf.Path)).ToDictionary(Secrets.Letters);

    /// <summary>A setting that is ignored.</summary>
    /// <param name="Path">Where it is.</param>
    /// <param name="Key">The key below <c>akka.consensus</c> that was probably meant.</param>
    private sealed record Stray(string[] Path, string Key)
    {
        /// <summary>False if it is in a section of the application, which may be meant for another ActorSystem.</summary>
        public bool IsOurs => Path[0].Split('.')[0] is var first && (IsAkka(first) || IsConsensus(first) || Path.Length == 1);

        public string Message =>
            $"The setting {string.Join('.', Path.Select(part => part.Contains('.', StringComparison.Ordinal) ? $"\"{part}\"" : part))} "
            + $"has no effect. Write it as {Section}.{Key}, or remove it.";
    }

    /// <summary>A warning for each misplaced setting. It shows no value, because the value may be a secret.</summary>
    public static IEnumerable<string> Warnings(Config system) => Find(system).Select(stray => stray.Message).Concat(OnlyForNames(system));

    /// <summary>Keeps a voter from running without a protection that its configuration asks for.</summary>
    /// <exception cref="ConsensusConfigurationException">A secret or a setting of TLS is ignored, and nothing replaces it.</exception>
    public static void RefuseUnprotected(Config system)
    {
        if (Find(system).FirstOrDefault(stray => stray.IsOurs && Protections.IsMissing(system, stray.Key)) is { } ignored)
            throw new ConsensusConfigurationException($"{ignored.Message} A voter does not start without the protection that it provides.");
        foreach (var key in new[] { Secrets.OperatorKey, Secrets.GroupKeyKey, "tls.certificate" })
        {
            // Akka reads a list as no text at all.
            if (system.GetValue($"{Section}.{key}") is { } value && value.IsArray() && value.GetArray().Count > 0
                && Protections.IsMissing(system, key))
                throw new ConsensusConfigurationException($"{Section}.{key} is a list. Write it as one string, in quotation marks.");
        }
    }

    private static IEnumerable<string> OnlyForNames(Config system)
    {
        const string Voters = $"{Section}.voters";
        var hasFixedId = system.GetString($"{Section}.node-id", "") is { Length: > 0 } && system.GetString($"{Section}.name", "") is "";
        if (hasFixedId && system.HasPath(Voters) && system.GetInt(Voters) != ReferenceConfig.Read().GetInt(Voters))
            yield return $"The setting {Voters} has no effect on a node with a node-id. Change the voters with `akka-consensus members`.";
    }

    private static IEnumerable<Stray> Find(Config system) =>
        from leaf in Leaves(system.Root, [])
        let key = KeyMeantBy([.. leaf.Path.SelectMany(part => part.Split('.'))])
        where key is not null && !leaf.Path.SequenceEqual($"{Section}.{key}".Split('.'))
        let text = TextOf(leaf.Value)
        where text.Length > 0 && text != TextOf(system.GetValue($"{Section}.{key}"))
        select new Stray(leaf.Path, key);

    /// <summary>The key of ours that a path resembles; null if it is too general to tell.</summary>
    private static string? KeyMeantBy(string[] words)
    {
        // The section of the lease has our name too, and a heartbeat-interval of its own.
        var section = Array.FindLastIndex(words, IsConsensus);
        if (section >= 0 && !words.Contains("lease") && KeyOf(words[(section + 1)..]) is { } key)
            return key;

        // A brace was closed too early. Keys of one word, such as akka.name, may be the application's.
        if (IsAkka(words[0]) && KeyOf(words[1..]) is { } direct && direct.AsSpan().ContainsAny('-', '.'))
            return direct;
        return KeyOf([words[^1]]) switch
        {
            Secrets.OperatorKey => Secrets.OperatorKey,
            Secrets.GroupKeyKey when words.Length == 1 || section >= 0 => Secrets.GroupKeyKey,
            _ => null,
        };
    }

    private static string? KeyOf(string[] words) => words is ["maps" or "state-machines", _, ..]
        ? string.Join('.', words)
        : Known.GetValueOrDefault(Secrets.Letters(string.Concat(words)));

    private static bool IsAkka(string word) => Secrets.Letters(word) == "akka";

    private static bool IsConsensus(string word) => OurName().IsMatch(Secrets.Letters(word));

    private static string TextOf(HoconValue? value) => value is null || value.IsObject() ? ""
        : value.IsArray() ? string.Join(',', value.GetArray().Select(item => item.GetString()))
        : value.GetString() ?? "";

    public static IEnumerable<(string[] Path, HoconValue Value)> Leaves(HoconValue value, string[] path)
    {
        if (!value.IsObject())
            return path.Length == 0 ? [] : [(path, value)];
        return path.Length == MaxDepth ? [] : value.GetObject().Items.SelectMany(item => Leaves(item.Value, [.. path, item.Key]));
    }

    /// <summary>"consensus" and its usual misspellings, with or without "akka".</summary>
    [GeneratedRegex("^(akka)?con[cs]e?n?[cs]?e?[ou]+s+$")]
    private static partial Regex OurName();
}
