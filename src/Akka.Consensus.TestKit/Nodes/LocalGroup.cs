using Akka.Actor;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Locks.Witness;
using Akka.Consensus.Serialization;
using Akka.Remote;
using Akka.Remote.Transport;

namespace Akka.Consensus.TestKit.Nodes;

/// <summary>The ports and folders of nodes in this process, and what a test does to their ActorSystems.</summary>
/// <param name="name">The name of the ActorSystems.</param>
/// <param name="nodes">The number of nodes at first.</param>
/// <param name="canBeCut">Whether the nodes have Akka.Remote's throttle.</param>
internal sealed class LocalGroup(string name, int nodes, bool canBeCut)
{
    /// <summary>
    /// Settings under <c>akka.cluster</c> that make members join and leave immediately. With Akka's defaults, which suit large clusters,
    /// that takes seconds.
    /// </summary>
    public const string Swift = "gossip-interval = 100ms, leader-actions-interval = 100ms, periodic-tasks-initial-delay = 50ms";

    /// <summary>Settings under <c>akka.cluster</c> for a quick start, and no downing: a node that was cut off can come back.</summary>
    public const string Membership = $"""
        seed-node-timeout = 1s, retry-unsuccessful-join-after = 1s, log-info = off, downing-provider-class = "", {Swift}
        """;

    private static readonly TimeSpan AnswerTime = TimeSpan.FromMilliseconds(500);

    private readonly List<int> _ports = [.. Enumerable.Range(FreePorts.Take(nodes), nodes)];
    private readonly string _folder = Directory.CreateTempSubdirectory("akka-consensus-").FullName;

    public SharedPersistence Persistence { get; } = new();

    /// <summary>The addresses of all nodes, for a list in HOCON.</summary>
    public string Seeds => SeedsWithout(node: -1);

    public string SeedsWithout(int node) =>
        string.Join(", ", Enumerable.Range(0, _ports.Count).Where(i => i != node).Select(i => $"\"{ContactOf(i)}\""));

    public static string IdOf(int index) => $"node-{index + 1}";

    public string ContactOf(int index) => $"{(canBeCut ? "akka.trttl.tcp" : "akka.tcp")}://{name}@127.0.0.1:{_ports[index]}";

    public string DataOf(int index) => Path.Combine(_folder, IdOf(index));

    /// <summary>Makes room for a further node.</summary>
    /// <returns>Its index.</returns>
    public int Add()
    {
        _ports.Add(FreePorts.Take(1));
        return _ports.Count - 1;
    }

    /// <summary>The section <c>akka.remote</c> of a node; null for another process.</summary>
    public string RemoteOf(int? index) => $$"""
        {
          retry-gate-closed-for = 200ms
          dot-netty.tcp {
            hostname = "127.0.0.1", public-hostname = "127.0.0.1", port = {{(index is { } known ? _ports[known] : 0)}}, public-port = 0
            applied-adapters = [{{(canBeCut ? "trttl" : "")}}]
          }
        }
        """;

    public void Delete() => Directory.Delete(_folder, recursive: true);

    /// <summary>The ballot of the leader that a node hears; null if it hears none, or does not answer.</summary>
    public static async Task<Ballot?> LeaderOfAsync(ActorSystem node)
    {
        var (client, secret) = ClientName.New();
        var query = new Packet(RoleAddress.Client(client), new StatusQuery(client, 1) { Secret = secret });
        try
        {
            var gateway = node.ActorSelection(RolePaths.GatewayOf(Consensus.Get(node).Settings.Group));
            var answer = await gateway.Ask<Packet>(query, AnswerTime);
            return answer.Message is StatusAnswer(_, _, var leader, true, _) ? leader : null;
        }
        catch (AskTimeoutException)
        {
            return null; // its roles have not started yet
        }
    }

    /// <summary>Waits until so many of the nodes agree on the leader.</summary>
    public static async Task<Ballot> AgreedBallotAsync(IReadOnlyCollection<ActorSystem> voters, int needed)
    {
        Ballot? agreed = null;
        await Wait.UntilAsync(async () =>
        {
            var heard = await Task.WhenAll(voters.Select(LeaderOfAsync));
            return (agreed = heard.FirstOrDefault(ballot => ballot is not null && heard.Count(b => b == ballot) >= needed)) is not null;
        }, () => $"fewer than {needed} voters follow the same leader");
        return agreed!.Value;
    }

    /// <summary>Waits until all voters of a new group have the current level, and agree on the leader.</summary>
    /// <remarks>
    /// The first leader raises the level when it has heard every founder. An earlier fault could keep the group without the features of
    /// that level, or leave a voter behind whose answers the clients ignore.
    /// </remarks>
    public static async Task UntilFoundedAsync(IReadOnlyCollection<ActorSystem> voters)
    {
        await Wait.UntilAsync(() => voters.All(voter => Consensus.Get(voter).Peers.Identity.Stamp?.Level == Versions.Current),
            () => "no leader has reached all voters");
        await AgreedBallotAsync(voters, voters.Count);
    }

    /// <summary>Limits the traffic of a process to or from a node.</summary>
    public async Task SetThrottleAsync(ActorSystem process, int node, ThrottleTransportAdapter.Direction direction, ThrottleMode mode)
    {
        var transport = ((IRemoteActorRefProvider)((ExtendedActorSystem)process).Provider).Transport;
        var command = new SetThrottle(Address.Parse(ContactOf(node)), direction, mode);
        await Wait.UntilAsync(async () =>
        {
            try
            {
                if (!await transport.ManagementCommand(command))
                    throw new InvalidOperationException("The transport has no throttle adapter.");
                return true;
            }
            catch (AggregateException thrown) when (thrown.GetBaseException() is AskTimeoutException)
            {
                // Akka's throttle queues a command that arrives during its start, and forgets the sender. Setting a limit is idempotent.
                return false;
            }
        }, () => "Akka's throttle does not respond");
    }

    /// <summary>Ends an ActorSystem without telling the others. Leaving the cluster in order takes seconds.</summary>
    public static Task AbortAsync(ActorSystem system)
    {
        ((ExtendedActorSystem)system).Abort();
        return UntilClosedAsync(system);
    }

    /// <summary>Waits for the end of an ActorSystem, and for its files to close. Windows cannot delete an open file.</summary>
    public static async Task UntilClosedAsync(ActorSystem system)
    {
        await system.WhenTerminated;
        if (system.HasExtension<Journal.JournalExtension>() && system.GetExtension<Journal.JournalExtension>() is { } journal)
            await journal.Closed;
        if (system.HasExtension<SessionRecorder>())
            system.GetExtension<SessionRecorder>()?.WaitForWrite();
    }
}
