using Akka.Consensus.Journal;

namespace Akka.Consensus.Tests.Journal;

/// <summary>A data directory whose journal is written and read without actors.</summary>
internal sealed class JournalFolder : IDisposable
{
    public const string Role = "some-role";

    public string Path { get; } = Directory.CreateTempSubdirectory("akka-consensus-").FullName;

    public string Mark => In(HighWaterMark.FileName);

    /// <summary>Returns the path of a file in this directory.</summary>
    public string In(string name) => System.IO.Path.Combine(Path, name);

    public void Dispose() => Directory.Delete(Path, recursive: true);
}
