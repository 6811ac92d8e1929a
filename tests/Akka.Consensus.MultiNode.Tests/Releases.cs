using Xunit;

namespace Akka.Consensus.MultiNode.Tests;

/// <summary>Builds the programs of releases, unless an earlier run has done so. That needs a clone with its history.</summary>
internal static class Releases
{
    /// <summary>Release 2.0.</summary>
    public const string Last = "6ef48100";

    /// <summary>Release 1.0, the last one with the former journal stores.</summary>
    public const string WithFormerStores = "f066defc";

    /// <summary>Its nodes cannot run beside this version, but their data of format 2 opens.</summary>
    public const string OfFormat2 = "94e72c09";

    // A release pins the SDK of its time, and targets that runtime. Neither may be installed, and a newer SDK has further warnings.
    private const string Script = """
        [ -e "$3" ] && exit
        work=$(mktemp -d) && trap 'rm -rf "$work"' EXIT && cd "$work" && git -C "$0" archive "$1" | tar -x && rm -f global.json &&
        dotnet build "src/$2" -c Release -p:RollForward=Major -p:TreatWarningsAsErrors=false -p:RunAnalyzers=false -p:NuGetAudit=false \
          --disable-build-servers &&
        mkdir -p "$(dirname "$3")" && mv "src/$2"/bin/Release/net* "$3"
        """;

    /// <returns>The executable of the CLI.</returns>
    public static Task<string> BuildCliAsync(string commit = Last) => BuildAsync(commit, "Akka.Consensus.Cli", "akka-consensus");

    /// <returns>The executable of the sample shop.</returns>
    public static Task<string> BuildSampleAsync() => BuildAsync(Last, "Akka.Consensus.Sample", "Akka.Consensus.Sample");

    private static async Task<string> BuildAsync(string commit, string project, string executable)
    {
        var folder = Path.Combine(Repository.Root, "artifacts", "releases", commit, project);
        var built = await Tool.EndAsync(Tool.Start("sh", ["-c", Script, Repository.Root, commit, project, folder]), Tool.LongWork);
        Assert.True(built.ExitCode == 0, $"{project} of {commit} was not built. This test needs a clone with its history. {built}");
        return Path.Combine(folder, executable);
    }
}
