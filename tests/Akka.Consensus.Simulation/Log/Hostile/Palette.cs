using Akka.Consensus.Core;
using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Simulation.Log.Hostile;

/// <summary>The values that an attacker puts into its messages: its own, those it has seen from others, and boundary values.</summary>
/// <param name="cluster">The cluster that it observes. It knows everything that can be listed.</param>
/// <param name="names">Its names, each with its secret.</param>
internal sealed class Palette(LogCluster cluster, IReadOnlyList<(ClientId Name, ClientSecret Secret)> names)
{
    private static readonly long[] Edges = [long.MinValue, -1, 0, 1, 2, 63, 64, 65, 1024, 1025, int.MaxValue, long.MaxValue - 1,
        long.MaxValue];

    private readonly Dictionary<SessionId, long> _sequences = [];

    // The index of the name that the current message uses.
    private int _speaker;

    /// <summary>Starts a new message.</summary>
    public void Begin(Prng random) => _speaker = (int)random.Below(names.Count);

    public ClientId Self => names[_speaker].Name;

    public ClientId Client(Prng random, bool isOwn)
    {
        if (isOwn)
            return Self;
        return random.Below(4) switch
        {
            0 => new ClientId(AnyText(random)),
            1 => new ClientId(random.Pick(cluster.Voters).Id.Value),
            _ => random.Pick(cluster.Clients).Id,
        };
    }

    public ClientSecret Secret(Prng random, bool isOwn) =>
        isOwn || random.Percent(50) ? names[_speaker].Secret : random.Percent(50) ? default : new ClientSecret(random.Next(), 0);

    /// <summary>One of its own sessions, or any session.</summary>
    public long Session(Prng random, bool isOwn)
    {
        var open = cluster.Watch.Locks.Table.Sessions.ToList();
        if (isOwn && !random.Percent(10) && open.Where(s => s.Client == Self).Select(s => s.Session.Value).ToList() is { Count: > 0 } own)
            return random.Pick(own);
        return open.Count == 0 || random.Percent(20) ? Number(random) : random.Pick(open).Session.Value;
    }

    /// <summary>The next sequence number of one of its sessions.</summary>
    public long Next(SessionId session) => _sequences[session] = _sequences.GetValueOrDefault(session) + 1;

    /// <summary>A boundary value of the type, or of the group's limits.</summary>
    public static long Edge(Prng random) => random.Pick(Edges);

    /// <summary>A number near the end of the log, like indexes, tokens and rounds; or a small number.</summary>
    public long Number(Prng random) => random.Below(4) switch
    {
        0 => 0,
        1 => random.Between(1, 12),
        2 => cluster.Watch.Locks.Table.Locks.View(null, "").Select(l => l.Token.Value).DefaultIfEmpty(1).ElementAt(0),
        _ => cluster.Watch.Chosen.Last.Value + random.Between(-8, 8),
    };

    /// <summary>
    /// A lock that others want too, but only during the faults: a client that waits for a lock that is never released makes no progress.
    /// Otherwise one of its own locks, with a name that is short or up to the maximum length.
    /// </summary>
    public string ResourceName(Prng random) => random.Below(4) switch
    {
        0 or 1 when !cluster.World.Faults.IsOver => $"lock-{random.Below(4)}",
        0 or 2 => $"{Self.Value[..12]}/{random.Below(1000)}",
        _ => $"{Self.Value[..12]}/{random.Below(1000)}/".PadRight((int)random.Between(40, 512), 'x'),
    };

    /// <summary>An existing name, a long text, or an invalid name.</summary>
    public string AnyText(Prng random) => random.Below(8) switch
    {
        0 => "",
        1 => random.Pick(cluster.Voters).Id.Value,
        2 => random.Pick(cluster.Clients).Id.Value,
        3 => new string('x', (int)random.Pick([127L, 128, 129, 511, 512, 513, 1024, 1025])),
        4 => new string('€', (int)random.Pick([42L, 170, 171, 341, 1024])),
        5 => "\u202e\u001b[2J\n",
        _ => $"lock-{random.Below(4)}",
    };
}
