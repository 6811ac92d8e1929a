namespace Akka.Consensus.Cli.Lab.Demo;

/// <summary>The folder for the files of a demo or a measurement: a given one, or a new temporary one.</summary>
internal sealed class RunFolder(string? named, string purpose)
{
    public string Path { get; } = named ?? Directory.CreateTempSubdirectory($"akka-consensus-{purpose}-").FullName;

    /// <summary>Deletes the folder if it is a temporary one.</summary>
    public void RemoveTemporary()
    {
        if (named is null)
            Directory.Delete(Path, recursive: true);
    }
}
