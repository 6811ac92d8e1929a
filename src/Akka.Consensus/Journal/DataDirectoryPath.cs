using System.Text.RegularExpressions;
using Akka.Consensus.Journal.LogFile;

namespace Akka.Consensus.Journal;

/// <summary>Reads a leading <c>~</c> in <c>akka.consensus.data-dir</c> as the home folder.</summary>
internal static partial class DataDirectoryPath
{
    /// <summary>The directory of a process whose settings name none. A node with a name has no default.</summary>
    public const string Default = "akka-consensus-data";

    // With a journal in a former store, the folder may have only the mark.
    private static readonly string[] JournalFiles = [JournalLog.FileName, "journal.db", HighWaterMark.FileName];

    /// <summary>Reads the directory from the section <c>akka.consensus</c>.</summary>
    public static string In(Configuration.Config consensus) => Expand(consensus.GetString("data-dir") ?? Default);

    /// <exception cref="ConsensusConfigurationException">The path needs a home folder, and the user has none.</exception>
    public static string Expand(string path) => Expand(path, workingDirectory: ".",
        Environment.GetFolderPath(Environment.SpecialFolder.UserProfile, Environment.SpecialFolderOption.DoNotVerify));

    /// <summary>A warning if a folder's path contains a variable. Expanding it would lose the data that is stored there already.</summary>
    public static IEnumerable<string> Warnings(Configuration.Config system, params string[] keys) =>
        from key in keys
        let path = system.GetString($"akka.consensus.{key}", "") ?? ""
        where Variable().IsMatch(path)
        select $"akka.consensus.{key} contains {Variable().Match(path)}, which was not expanded. The files are in "
            + $"{Path.GetFullPath(path)}, which may be outside the intended volume. Stop the process, move them, and set the full path.";

    /// <summary>Keeps a node from creating its journal under a variable's name, which is probably outside the intended volume.</summary>
    public static void RefuseNewWithVariable(string folder)
    {
        if (Variable().Match(folder) is { Success: true } variable && !Directory.Exists(folder))
        {
            throw new ConsensusConfigurationException($"akka.consensus.data-dir (DataDirectory) contains {variable}, which was not "
                + $"expanded. Set the full path. If you do mean '{Path.GetFullPath(folder)}', create that folder first.");
        }
    }

    internal static string Expand(string path, string workingDirectory, string home)
    {
        if (path is not ['~', ..] || (path.Length > 1 && path[1] != '/' && path[1] != Path.DirectorySeparatorChar))
            return path;

        // Earlier releases made a folder named "~". A voter that left its journal there would forget its votes.
        if (JournalFiles.Any(file => File.Exists(Path.Combine(workingDirectory, path, file))))
            return path;
        return home.Length > 0
            ? Path.Join(home, path.AsSpan(1))
            : throw new ConsensusConfigurationException($"akka.consensus.data-dir is '{path}', but this user has no home directory.");
    }

    [GeneratedRegex(@"\$\{[^}]+\}|\$\(\w+\)|\$[A-Za-z_]\w*|%[A-Za-z_][\w()]*%|\{\{.+\}\}")]
    private static partial Regex Variable();
}
