using Akka.Configuration;

namespace Akka.Consensus;

/// <summary>Recognizes the Cluster Bootstrap of Akka.Management, without referencing it.</summary>
internal static class BootstrapSettings
{
    private const string Section = "akka.management.cluster.bootstrap";

    /// <summary>Akka.Management alone adds the section too. Cluster Bootstrap may be started later, but not without discovery.</summary>
    public static bool AreIn(Config config)
    {
        var method = config.GetString($"{Section}.contact-point-discovery.discovery-method", "akka.discovery");
        var hasDiscovery = method != "akka.discovery" || config.GetString("akka.discovery.method", "<method>") != "<method>";
        var startsByItself = config.GetStringList("akka.extensions", []).Any(e => e.Contains("ClusterBootstrap", StringComparison.Ordinal));
        return startsByItself || (config.HasPath(Section) && hasDiscovery);
    }
}
