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
