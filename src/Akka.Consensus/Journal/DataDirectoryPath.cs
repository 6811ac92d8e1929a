using Akka.Consensus.Journal.LogFile;
using Akka.Consensus.Journal.Sqlite;

namespace Akka.Consensus.Journal;

/// <summary>Reads a leading <c>~</c> in <c>akka.consensus.data-dir</c> as the home folder.</summary>
internal static class DataDirectoryPath
{
    // With a journal in PostgreSQL, the folder has only the mark.
    private static readonly string[] JournalFiles = [JournalLog.FileName, JournalFile.FileName, HighWaterMark.FileName];

    /// <exception cref="ConsensusConfigurationException">The path needs a home folder, and the user has none.</exception>
    public static string Expand(string path) => Expand(path, workingDirectory: ".",
        Environment.GetFolderPath(Environment.SpecialFolder.UserProfile, Environment.SpecialFolderOption.DoNotVerify));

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
}
