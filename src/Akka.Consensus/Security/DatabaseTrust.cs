using Akka.Configuration;
using Akka.Consensus.Remoting;

namespace Akka.Consensus;

/// <summary>Decides whether a node protects its port with keys that it exchanges through its database.</summary>
internal static class DatabaseTrust
{
    /// <summary>Selects the transport that can use those keys.</summary>
    public static Config Transport => $"{TransportCheck.Usual}.transport-class = \"{TcpTransport.ClassName}\"";

    /// <summary>True for a node with a seat that listens beyond its host, unless the application has chosen TLS or plaintext.</summary>
    /// <param name="system">The ActorSystem's configuration, with or without defaults.</param>
    public static bool Applies(Config system)
    {
        var hasSeat = system.GetSwitch("akka.consensus.in-database") && !system.GetSwitch("akka.consensus.client-only");
        var hasChosen = system.GetSwitch("akka.consensus.allow-plaintext") || TransportCheck.HasCertificate(system)
            || TransportCheck.HasAkkasTls(system, TransportCheck.Usual);
        return hasSeat && !hasChosen && TransportCheck.IsUsual(system)
            && !PlaintextListening.IsLoopback(system.GetString($"{TransportCheck.Usual}.hostname", ""));
    }

    /// <summary>The members of a running cluster have no keys. A replica with one would form a second cluster beside them.</summary>
    /// <exception cref="ConsensusConfigurationException">The configuration may lead to such a cluster.</exception>
    public static void RefuseOtherCluster(Config system)
    {
        var way = TransportCheck.SeedsOf(system).Any(TransportCheck.IsPlain) ? "seed nodes without TLS"
            : BootstrapSettings.AreIn(system) ? "Cluster Bootstrap" : null;
        if (way is not null && Applies(system))
        {
            throw new ConsensusConfigurationException($"This replica is configured with {way}, but it admits only processes with a key in "
                + "its database. If it must join a running cluster without TLS, set akka.consensus.allow-plaintext = on. Otherwise remove "
                + $"{way}, because the replicas find each other in the database.");
        }
    }
}
