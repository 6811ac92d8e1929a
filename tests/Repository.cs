namespace Akka.Consensus.Tests;

/// <summary>The repository in which the tests run.</summary>
internal static class Repository
{
    /// <summary>The absolute path of the top folder.</summary>
    public static string Root { get; } = FindRoot();

    private static string FindRoot()
    {
        var folder = new DirectoryInfo(AppContext.BaseDirectory);
        while (!File.Exists(Path.Combine(folder.FullName, "Akka.Consensus.sln")))
            folder = folder.Parent ?? throw new InvalidOperationException("the tests run within the repository");
        return folder.FullName;
    }
}
