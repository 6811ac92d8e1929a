using System.Net.Sockets;
using Akka.Actor;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Remoting;
using NodeAddress = Akka.Actor.Address;

namespace Akka.Consensus.Actors.Peering;

/// <summary>
/// Finds the nodes behind <c>akka.consensus.peers</c>. Akka needs the exact address by which a node calls itself, so this asks each IP
/// address of each name for it. It runs on a thread of its own, because resolving blocks. A node that knows all its voters
/// searches only now and then, for the nodes of another group.
/// </summary>
internal sealed class PeerSearch(ExtendedActorSystem system, IReadOnlyList<HostAndPort> names, Peers peers)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    // Another node may get the IP address.
    private static readonly TimeSpan Memory = TimeSpan.FromSeconds(30);

    private readonly TcpSettings _tcp = TcpSettings.Create(system.Settings.Config.GetConfig("akka.remote.dot-netty.tcp"));
    private readonly HashSet<HostAndPort> _unresolved = [];
    private Dictionary<NodeAddress, (NodeAddress Announced, TimeSpan At)> _known = [];

    /// <summary>Searches until the ActorSystem ends, or <paramref name="isNeeded"/> is false.</summary>
    /// <exception cref="ConsensusConfigurationException">The ActorSystem's transport cannot be asked in this way.</exception>
    public static void Start(ExtendedActorSystem system, IReadOnlyList<HostAndPort> names, Peers peers, Func<bool> isNeeded)
    {
        if (!Association.Suits(system))
        {
            throw new ConsensusConfigurationException("akka.consensus.peers works with plain TCP and with akka.consensus.tls, but not with "
                + "Akka's own TLS or a transport adapter. Use akka.cluster.seed-nodes or Cluster Bootstrap instead.");
        }

        TcpConnection.Start("akka.consensus.peers", () => new PeerSearch(system, names, peers).Run(isNeeded));
    }

    private void Run(Func<bool> isNeeded)
    {
        var dueAt = TimeSpan.MinValue;
        do
        {
            if (peers.Routes.IsSilent || !(peers.Discovery.IsSeeking || Clock.Now >= dueAt))
                continue;
            peers.Discovery.Found = Look();
            dueAt = Clock.Now + ForeignMembers.SearchInterval;
        }
        while (Task.WaitAny([system.WhenTerminated], Pause) < 0 && isNeeded());
    }

    private FoundPeers Look()
    {
        var resolved = names.Select(Resolve).ToList();
        var places = resolved.SelectMany(addresses => addresses).Distinct().ToList();
        _known = _known.Where(k => places.Contains(k.Key) && IsCurrent(k.Value.Announced, k.Value.At)).ToDictionary();
        var asked = places.Except(_known.Keys).ToDictionary(place => place, Ask);
        Task.WaitAll([.. asked.Values.Select(association => association.Announced)], Patience);
        foreach (var addresses in resolved)
            Report(addresses, asked);
        foreach (var (place, association) in asked)
        {
            _ = association.CloseAsync();
            if (association.Announced.Result is { } announced)
                _known[place] = (announced, Clock.Now);
        }

        // A name with an address of each family is complete with one of them: a node listens on one only.
        var isComplete = resolved.TrueForAll(all => all.GroupBy(IsIpv6).Any(family => family.All(_known.ContainsKey)));
        return new FoundPeers([.. _known.Values.Select(k => k.Announced).Distinct()],
            places.Count == 0 ? Search.NotBegun : isComplete ? Search.Complete : Search.Incomplete);
    }

    /// <summary>A node listens on one family of addresses, so failures in the other one say nothing.</summary>
    private void Report(List<NodeAddress> addresses, Dictionary<NodeAddress, Association> asked)
    {
        var failed = addresses.FindAll(place => asked.TryGetValue(place, out var association)
            && association.Announced is not { IsCompleted: true, Result: not null });
        var working = addresses.Except(failed).ToList();
        foreach (var place in working.Where(asked.ContainsKey))
            peers.Routes.Gates.ClearProblems(HostAndPort.Of(place));
        foreach (var place in failed.Where(place => working.Count == 0 || working.Exists(other => IsIpv6(other) == IsIpv6(place))))
        {
            if (peers.Discovery.IsSeeking && asked[place].Problem is { } reason)
                peers.Routes.Gates.ReportProblem(HostAndPort.Of(place), reason);
        }
    }

    private static bool IsIpv6(NodeAddress address) => address.Host![0] == '[';

    private bool IsCurrent(NodeAddress announced, TimeSpan at) =>
        Clock.Now - at < Memory || (!peers.Discovery.IsSeeking && peers.Discovery.IsOfMember(announced));

    /// <summary>Only an address is learned here. The connection to that address checks the certificate's name.</summary>
    private Association Ask(NodeAddress place)
    {
        var association = new Association(place, TcpTransport.TlsOf(system), post: _ => { }) { ChecksName = false };
        association.Start();
        return association;
    }

    private List<NodeAddress> Resolve(HostAndPort name)
    {
        try
        {
            var own = system.Provider.DefaultAddress;
            var addresses = _tcp.ResolveAll(name.Host);
            if (_unresolved.Remove(name))
                peers.Routes.Gates.ClearProblems(name);
            return [.. addresses.Select(ip => own.WithHost(TcpTransport.HostOf(ip)).WithPort(name.Port))];
        }
        catch (SocketException failure)
        {
            _unresolved.Add(name);
            if (peers.Discovery.IsSeeking)
                peers.Routes.Gates.ReportProblem(name, Dialer.Explain(failure));
            return []; // its pod may not exist yet
        }
    }
}
