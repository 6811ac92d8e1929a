using Akka.Actor.Setup;
using Akka.Configuration;

namespace Akka.Consensus.Actors.Setups;

/// <summary>A process without a node.</summary>
internal sealed class ClientSetup(Config config) : NodeSetup(config)
{
    /// <summary>Refuses a connection string that cannot work. A client outlasts a database that is only away.</summary>
    public override Config Identify(ActorSystemSetup setup)
    {
        if (!Config.GetSwitch("akka.consensus.client-only"))
            return Config.Empty;
        using var database = new Seats.SeatDatabase(Config, setup, Settings.Journal, Settings.Group);
        try
        {
            return database.Journal.Use(_ => Config.Empty);
        }
        catch (IOException)
        {
            return Config.Empty;
        }
    }

    public override void Check()
    {
        if (!Settings.IsClientOnly)
            return;
        var conflict = Settings.Name.Length > 0 ? "name" : Settings.NodeId.Value.Length > 0 ? "node-id"
            : !Settings.ContactPoints.IsEmpty ? "client.contact-points" : null;
        if (conflict is not null)
            throw new ConsensusConfigurationException($"akka.consensus.client-only excludes akka.consensus.{conflict}. Remove either.");
        if (!Settings.Journal.InDatabase)
        {
            throw new ConsensusConfigurationException("akka.consensus.client-only finds the voters in the database, so it needs "
                + "akka.consensus.in-database. For voters on disks, set akka.consensus.client.contact-points instead.");
        }
    }

    public override void CheckVoter() =>
        throw new ConsensusConfigurationException($"A node with the cluster role '{Settings.Role}' votes. Set akka.consensus.node-id.");
}
