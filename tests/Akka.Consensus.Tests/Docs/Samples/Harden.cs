// Packages: Akka.Consensus.Hosting, Npgsql
using Akka.Consensus.Hosting;
using Akka.Hosting;

namespace Manual;

internal static partial class Samples
{
    public static AkkaConfigurationBuilder Harden(AkkaConfigurationBuilder akka, string connectionString)
    {
        // sample begin
        akka.WithConsensusHealthChecks()                 // akka.consensus.quorum and akka.consensus.session
            .WithConsensusLease()                        // akka.coordination.lease.consensus
            .WithPostgresJournal(connectionString)       // instead of a file; reference the package Npgsql
            .WithHardenedSerialization();                // no JSON from the wire; no open port without TLS
        // sample end
        return akka;
    }
}
