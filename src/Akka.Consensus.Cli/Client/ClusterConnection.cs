using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Client;

namespace Akka.Consensus.Cli;

/// <summary>This process as a client of a cluster, with an ActorSystem that is not a member.</summary>
internal sealed class ClusterConnection : IConnection
{
    private static readonly Config Warnings = ConfigurationFactory.ParseString("""
        akka.loglevel = WARNING
        akka.loggers = ["Akka.Consensus.Cli.TlsWarnings, akka-consensus"]
        """);

    private readonly ActorSystem _system;

    private ClusterConnection(ActorSystem system)
    {
        _system = system;
        Locks = ReplicatedLocks.Get(system);
    }

    public IReplicatedLocks Locks { get; }

    public IConsensusMembers Members => new ConsensusMembers(_system, ClusterQuery.Patience);

    /// <summary>The client's ActorSystem.</summary>
    public ActorSystem System => _system;

    /// <summary>Starts the client. Only the first request shows whether the cluster can be reached.</summary>
    public static ClusterConnection Open(Access access, ClientTimes? times = null)
    {
        var points = string.Join(", ", access.Contacts.Select(c => $"\"{c}\""));
        var config = ConfigurationFactory.ParseString($$"""
            akka.consensus.client.contact-points = [{{points}}]
            akka.consensus.group = {{SettingValues.Quoted(access.Group)}}
            {{times?.Configuration}}
            """);
        var complete = HoconFiles.Stack(config, access.Tls, Warnings, HoconFiles.Client());
        if (access.Database is null)
        {
            Config listens = $"akka.remote.dot-netty.tcp {{ hostname = \"{OwnAddress(access.Contacts)}\", port = 0 }}";
            return new ClusterConnection(ActorSystem.Create(access.Contacts[0].System, listens.WithFallback(complete)));
        }

        // The key admits this process everywhere, so it must not listen on a port without protection.
        Config outside = access.Contacts.Count == 0 ? "akka.consensus { in-database = on, client-only = on }" : Config.Empty;
        var setup = BootstrapSetup.Create().WithConfig(HoconFiles.Stack("akka.actor.provider = local", outside, complete))
            .And(access.Database);
        return new ClusterConnection(ActorSystem.Create(LocalCluster.SystemName, setup));
    }

    public IReadOnlyList<Address> Nodes => ((OutsideTransport)ClientTransports.Get(_system).Transport).Nodes.All;

    public string? FindProblem(Address contact) => new NodeGateway(_system, contact).Problem;

    /// <summary>Opens further sessions, for measurements.</summary>
    public IReadOnlyList<IReplicatedLocks> OpenSessions(int count) =>
        [.. Enumerable.Range(1, count).Select(number => ReplicatedLocks.Another(_system, number))];

    /// <summary>Closes the session, which releases all its locks, and disconnects.</summary>
    public async ValueTask DisposeAsync()
    {
        await Task.WhenAny(Locks.CloseAsync(), Task.Delay(ClientTimes.Shutdown));

        // The ActorSystem closes them last, and a throttled process may exit before that. The nodes would log an error.
        (ClientTransports.Get(_system).Transport as OutsideTransport)?.Connections?.Close();
        await Task.WhenAny(_system.Terminate(), Task.Delay(ClientTimes.Shutdown));
    }

    /// <summary>
    /// Finds this machine's address. A contact with an unknown host name does no harm if another one is known. If none is known, for
    /// example when containers start together, this machine's own host name gives the address: if two clients had the same address, one
    /// would get the other's answers.
    /// </summary>
    private static IPAddress OwnAddress(IEnumerable<Address> contacts) =>
        contacts.Select(contact => contact.Host!).Append(Dns.GetHostName()).Select(AddressTowards)
            .FirstOrDefault(address => address is not null) ?? IPAddress.Loopback;

    /// <summary>
    /// This machine's address as another host sees it, to which the nodes send their answers. Connecting a datagram socket sends nothing.
    /// </summary>
    private static IPAddress? AddressTowards(string host)
    {
        const int AnyPort = 1;
        try
        {
            using var socket = new UdpClient(host, AnyPort);
            return ((IPEndPoint)socket.Client.LocalEndPoint!).Address;
        }
        catch (SocketException)
        {
            return null;
        }
    }
}
