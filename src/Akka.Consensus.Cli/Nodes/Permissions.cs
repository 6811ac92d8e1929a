using Akka.Consensus.Files;

namespace Akka.Consensus.Cli;

/// <summary>Warns about files that others can read but should not.</summary>
internal static class Permissions
{
    private static readonly string[] SecretKeys = ["password", "operator-secret", "group-key"];

    /// <summary>Checks the node's folder, which contains the journal, and every configuration file with a secret.</summary>
    public static void Check(string folder, IEnumerable<string> files)
    {
        if (PrivateAccess.IsOpenToOthers(folder))
            Failures.Warn($"{folder} is accessible to other users, and contains the journal. Run chmod 700 '{folder}'.");
        foreach (var file in files.Where(file => PrivateAccess.IsOpenToOthers(file) && (IsOf(folder, file) || HoldsSecret(file))))
            Failures.Warn($"{file} is accessible to other users, and may contain a secret. Run chmod 600 '{file}'.");
    }

    private static bool IsOf(string folder, string file) => Path.GetDirectoryName(Path.GetFullPath(file)) == folder;

    private static bool HoldsSecret(string file) => File.ReadLines(file)
        .Any(line => !line.TrimStart().StartsWith('#') && SecretKeys.Any(key => line.Contains(key, StringComparison.OrdinalIgnoreCase)));
}
