using System.Reflection;

namespace Akka.Consensus;

/// <summary>Identifies this build.</summary>
internal static class ProductVersion
{
    private const int CommitDigits = 8;

    // The SDK appends "+commit" if the source is a git clone.
    private static readonly string[] Parts =
        typeof(ProductVersion).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion.Split('+');

    /// <summary>The version of the package.</summary>
    public static string Version => Parts[0];

    /// <summary>The abbreviated commit; null for a build from a source archive.</summary>
    public static string? Commit => Parts is [_, { Length: >= CommitDigits } commit] ? commit[..CommitDigits] : null;
}
