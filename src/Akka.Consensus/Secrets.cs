using System.Collections;
using Akka.Configuration;
using Akka.Consensus.Serialization;

namespace Akka.Consensus;

/// <summary>Finds mistakes in the operator secret and the group key. No message shows a secret.</summary>
internal static class Secrets
{
    public const string OperatorKey = "operator-secret";
    public const string GroupKeyKey = "group-key";
    public const string AcceptedKey = "accepted-group-key";

    private const int MinLength = 16;

    private static readonly (string Key, string Variable)[] All =
        [(OperatorKey, LockClientSettings.OperatorSecretVariable), (GroupKeyKey, GroupKey.Variable)];

    /// <summary>The secret that is in effect; empty if there is none.</summary>
    public static string TextOf(Config system, string key) => key == GroupKeyKey
        ? GroupKey.TextOf(system)
        : LockClientSettings.OperatorTextOf(system.GetString($"akka.consensus.{key}", ""));

    /// <summary>A warning for each secret that can be guessed, or that an environment variable fails to supply.</summary>
    public static IEnumerable<string> Warnings(Config system)
    {
        var variables = Environment.GetEnvironmentVariables().Cast<DictionaryEntry>()
            .Select(entry => KeyValuePair.Create((string)entry.Key, (string?)entry.Value));
        return Weak(system).Concat(Ignored(system, "environment variable", variables));
    }

    /// <summary>A warning for each entry whose name resembles that of a secret, while no such secret is in effect.</summary>
    /// <param name="system">The configuration of the ActorSystem.</param>
    /// <param name="kind">What the entries are, such as "environment variable".</param>
    /// <param name="entries">Their names and values.</param>
    public static IEnumerable<string> Ignored(Config system, string kind, IEnumerable<KeyValuePair<string, string?>> entries) =>
        from entry in entries
        let name = Letters(entry.Key)
        where name.Contains("consensus", StringComparison.Ordinal)
        from secret in All
        where name.EndsWith(Letters(secret.Key), StringComparison.Ordinal) && TextOf(system, secret.Key).Length == 0
        where !string.IsNullOrEmpty(entry.Value) || entry.Key == secret.Variable
        select $"The {kind} {entry.Key} {(string.IsNullOrEmpty(entry.Value) ? "is empty" : "has no effect")}, so this voter has no "
            + $"{secret.Key}. Set akka.consensus.{secret.Key} or {secret.Variable}.";

    /// <summary>A name without case and separators, so that operator-secret, OperatorSecret and OPERATOR_SECRET are equal.</summary>
    public static string Letters(string name) => string.Concat(name.Where(char.IsLetterOrDigit).Select(char.ToLowerInvariant));

    private static IEnumerable<string> Weak(Config system)
    {
        var accepted = GroupKey.AcceptedTextOf(system);
        if (accepted.Length > 0 && GroupKey.TextOf(system).Length == 0)
            yield return $"akka.consensus.{AcceptedKey} has no effect without a {GroupKeyKey}.";
        foreach (var (key, text) in All.Select(secret => (secret.Key, TextOf(system, secret.Key))).Append((AcceptedKey, accepted)))
        {
            if (text is ['$', '{' or '(', .., '}' or ')'] or ['{', '{', .., '}', '}'])
                yield return $"akka.consensus.{key} is a placeholder that was not replaced, so it can be guessed. Set the secret itself.";
            else if (text.Length is > 0 and < MinLength)
                yield return $"akka.consensus.{key} has fewer than {MinLength} characters, so it can be guessed. Generate a secret with "
                    + "\"openssl rand -base64 32\".";
        }
    }
}
