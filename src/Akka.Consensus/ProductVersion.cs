using System.Reflection;

namespace Akka.Consensus;

/// <summary>Identifies this build.</summary>
internal static class ProductVersion
{
    private const int CommitDigits = 8;

    // "version+commit". The CLI has it in its runtime configuration, because a plain build compiles no commit into the assemblies.
    private static readonly string[] Parts = (AppContext.GetData("Akka.Consensus.Version") as string
        ?? typeof(ProductVersion).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion).Split('+');

    /// <summary>The version of the package.</summary>
    public static string Version => Parts[0];

    /// <summary>The abbreviated commit; null if the build has not recorded it.</summary>
    public static string? Commit => Parts is [_, { Length: >= CommitDigits } commit] ? commit[..CommitDigits] : null;
}
