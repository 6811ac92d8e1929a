using Akka.Configuration;
using Akka.Consensus.Security;
using Akka.Consensus.Serialization;
using Akka.Consensus.Tls;

namespace Akka.Consensus;

/// <summary>Knows which settings are secrets, and finds mistakes in them. No message shows a secret.</summary>
internal static class Secrets
{
    public const string OperatorKey = "operator-secret";
    public const string GroupKeyKey = "group-key";
    public const string AcceptedKey = "accepted-group-key";

    private const string Section = "akka.consensus.";
    private const int MinLength = SecretText.MinLength;

    private static readonly string[] TlsSources = ["tls.certificate", "tls.key", "tls.authority"];
    private static readonly string[] Values = [OperatorKey, GroupKeyKey, AcceptedKey, "tls.password", "journal.connection-string"];
    private static readonly string[] Endings = ["key", "secret", "password", "token", "connectionstring", "certificate", "authority"];

    /// <summary>Whether the name of any setting, also of Akka or the application, suggests a secret.</summary>
    public static bool MayBeSecret(string name) => Letters(name) is var letters
        && Array.Exists(Endings, ending => letters.EndsWith(ending, StringComparison.Ordinal));

    /// <summary>The first of our settings that contains a secret; null if there is none.</summary>
    public static string? FindGiven(Config system) => Values.Where(key => system.GetString(Section + key) is [_, ..])
        .Concat(TlsSources.Where(key => system.GetString(Section + key) is { } text
            && CertificateSource.IsContent(text) && SecretText.IsIn(text)))
        .Select(key => Section + key).FirstOrDefault();

    /// <summary>Refuses a secret in another setting, whose value would appear in logs, in the console and on other nodes.</summary>
    /// <param name="consensus">The section <c>akka.consensus</c>.</param>
    public static void RefuseStray(Config consensus)
    {
        // A persistence id may be a hash in base64.
        string[] exempt = [.. Values, .. TlsSources, "transactions.accept-missing-events"];
        foreach (var (key, value) in consensus.Leaves().ExceptBy(exempt, leaf => leaf.Path))
        {
            if (value.GetArray().Append(value).Any(item => SecretText.IsIn(item.GetString() ?? "")))
                throw Stray(Section + key);
        }
    }

    /// <summary>The refusal of a secret in this setting.</summary>
    public static ConsensusConfigurationException Stray(string setting) =>
        new($"{setting} contains a key or a password, but is no setting for a secret. Move the value to the right setting.");

    /// <summary>The secret that is in effect; empty if there is none.</summary>
    public static string TextOf(Config system, string key) => key == GroupKeyKey
        ? GroupKey.TextOf(system)
        : LockClientSettings.OperatorTextOf(system.GetString($"akka.consensus.{key}", ""));

    /// <summary>A name without case and separators, so that operator-secret, OperatorSecret and OPERATOR_SECRET are equal.</summary>
    public static string Letters(string name) => string.Concat(name.Where(char.IsLetterOrDigit).Select(char.ToLowerInvariant));

    /// <exception cref="ConsensusConfigurationException">A secret can be guessed, or has no effect.</exception>
    public static void RefuseWeak(Config system)
    {
        const string Remedy = "so it can be guessed. Generate a secret with \"openssl rand -base64 32\".";
        var (group, accepted) = (TextOf(system, GroupKeyKey), GroupKey.AcceptedTextOf(system));
        if (accepted.Length > 0 && group.Length == 0)
            throw new ConsensusConfigurationException($"akka.consensus.{AcceptedKey} has no effect without a {GroupKeyKey}. Set that too.");
        foreach (var (key, text) in new[] { (OperatorKey, TextOf(system, OperatorKey)), (GroupKeyKey, group), (AcceptedKey, accepted) })
        {
            if (text.Trim() is ['$', '{' or '(', .., '}' or ')'] or ['{', '{', .., '}', '}'])
                throw new ConsensusConfigurationException($"akka.consensus.{key} is a placeholder that was not replaced, {Remedy}");
            if (text.Length > 0 && text.Trim().Length < MinLength)
                throw new ConsensusConfigurationException($"akka.consensus.{key} has fewer than {MinLength} characters, {Remedy}");
        }
    }
}
