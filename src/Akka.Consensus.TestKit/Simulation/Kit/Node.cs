using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Members;

namespace Akka.Consensus.Simulation.Kit;

/// <summary>A process that hosts roles, each with a journal on the node's single disk. The roles start, crash and pause together.</summary>
internal sealed class Node : Process
{
    /// <summary>The duration of a call that never returns.</summary>
    public const long Forever = 1000 * Schedule.Second;

    private const long TickInterval = 100 * Schedule.Millisecond;

    private readonly List<RoleHost> _roles = [];
    private bool _isUp;
    private long _spent;

    internal Node(World world, int number, string name, Clock clock)
        : base(world, number, name, clock) => Id = new NodeId(name);

    /// <summary>Its name, unless several processes run the same node one after another, each with a name of its own.</summary>
    public NodeId Id { get; init; }

    /// <summary>The stamp of its messages; null where a run has only one group and one version.</summary>
    public Stamp? Stamp { get; set; }

    /// <summary>Gives a client's process its memory of groups at each start; null if it takes every answer.</summary>
    public Func<KnownGroup>? NewKnownGroup { get; set; }

    /// <summary>The group whose answers a client's process takes.</summary>
    public KnownGroup? KnownGroup { get; private set; }

    public IReadOnlyList<RoleHost> Roles => _roles;

    public override bool IsUp => _isUp;

    /// <summary>Incremented by every crash.</summary>
    public int Incarnation { get; private set; }

    /// <summary>The clients that have contacted this process, and that it can therefore answer.</summary>
    public HashSet<string> KnownClients { get; } = [];

    /// <summary>Clients hosted in this process, with their own endpoints. They stop when it does.</summary>
    public List<Process> EmbeddedClients { get; } = [];

    /// <summary>Whether its disk has ever lost data.</summary>
    public bool HasForgotten { get; internal set; }

    /// <summary>Whether a journal is shorter than its high-water mark. The node then does not start.</summary>
    public bool IsRolledBack => _roles.Exists(r => r.Disk.IsRolledBack);

    /// <summary>Whether the shell has detected a flipped bit in a journal. The node then does not start.</summary>
    public bool IsDamaged { get; set; }

    /// <summary>Whether its disk refuses snapshots until it is healed.</summary>
    public bool RefusesSnapshots { get; set; }

    /// <summary>Whether the node was permanently lost, with all its data.</summary>
    public bool IsLost { get; private set; }

    /// <summary>Starts all roles from their journals. Does nothing if the node is up or gone.</summary>
    public void Start()
    {
        if (_isUp || IsLost)
            return;
        if (IsRolledBack)
        {
            World.Probes.Hit(Probe.JournalThatWasSetBackWasRefused);
            return;
        }

        if (IsDamaged)
        {
            World.Probes.Hit(Probe.FlippedBitInAJournalWasRefused);
            return;
        }

        _isUp = true;
        KnownGroup = NewKnownGroup?.Invoke();
        foreach (var role in _roles)
            role.Start();
        var incarnation = Incarnation;
        World.Schedule.After(World.Random.Between(0, TickInterval), () => Tick(incarnation));
    }

    public override void TakeTurn()
    {
        foreach (var role in _roles)
            role.Tick();
    }

    public override int Crash()
    {
        _isUp = false;
        Forget();
        Incarnation++;
        KnownClients.Clear();
        foreach (var client in EmbeddedClients.Where(l => l.IsUp))
            client.Crash();
        EmbeddedClients.Clear();
        return _roles.Sum(r => r.Crash());
    }

    /// <summary>The process ends, and never starts again.</summary>
    public void Lose()
    {
        IsLost = true;
        Crash();
        World.Faults.Note(Fault.LeftBroken, Name, "is lost for ever");
    }

    /// <summary>The code that runs now takes this much virtual time, in its job or in its role.</summary>
    public void Spend(long time) => _spent += time;

    /// <summary>The time that was spent since the last call.</summary>
    internal long TakeSpent() => Interlocked.Exchange(ref _spent, 0);

    internal void Add(RoleHost role) => _roles.Add(role);

    private void Tick(int incarnation) => Run(() =>
    {
        if (incarnation != Incarnation)
            return;
        TakeTurn();
        var jitter = World.Random.Between(-TickInterval / 20, TickInterval / 20);
        World.Schedule.After(Clock.Real(TickInterval + jitter), () => Tick(incarnation));
    });
}
