using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Akka.Actor;

namespace Akka.Consensus;

/// <summary>Refuses an Akka.NET with another binary interface. NuGet only warns if an application overrides our limit.</summary>
internal static class SupportedAkka
{
    /// <summary>
    /// The runtime calls this before any other code of the library. A check in each entry point would come too late, because a method
    /// that uses a changed member of Akka fails when it is compiled, before its first line.
    /// </summary>
    /// <exception cref="ConsensusConfigurationException">The runtime wraps it in a <see cref="TypeInitializationException"/>.</exception>
    [ModuleInitializer]
    [SuppressMessage("Usage", "CA2255", Justification = "It changes nothing, and no other code runs early enough.")]
    internal static void Require()
    {
        var version = typeof(ActorSystem).Assembly.GetName().Version!;
        if (version >= new Version(1, 6))
        {
            throw new ConsensusConfigurationException($"This release of Akka.Consensus does not support Akka.NET {version.ToString(3)}. "
                + "Use Akka.NET 1.5.75 or a later 1.5 for all Akka packages. \"dotnet nuget why Akka\" shows which package brings it in.");
        }
    }
}
