using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Members;

namespace Akka.Consensus.Simulation.Seats.Joint;

/// <summary>
/// The nodes that run on seats, and the routes between them. Each process has its own node, so a former holder and its successor can run
/// under one id at the same time.
/// </summary>
internal sealed class SeatedGroup
{
    public const string OneGroup = "seats form one group";
    public const string Odd = "the number of voters is odd";

    private readonly Dictionary<Node, JointProcess> _processes = [];
    private readonly Dictionary<string, Node> _byAddress = [];
    private readonly Dictionary<NodeId, List<Node>> _byId = [];
    private readonly SeatCores _shell;
    private readonly List<RoleHost> _leaseUsers = [];
    private bool _isRestored;
    private bool _areLeasesOver;

    public SeatedGroup(World world, JointPlan plan, SeatedGroupCores cores, SeatCores shell)
    {
        (Plan, _shell) = (plan, shell);
        var members = new MembersPlan(world.Plan, Founders: 0, LosesDisks: false, plan.Group, PageSize: 1024, Ending.None);
        Cluster = new MembersCluster(world, members, cores, hasWallClocks: true);
        Cluster.Group.Route = Route;
        Cluster.AcceptorStepped += Observe;
        Cluster.Log.IsFenced = node => !_processes[node].HasHold;
        Cluster.Log.Changed += _ =>
        {
            if (int.IsEvenInteger(Membership.Voters.Length))
                world.Violate(Odd, $"{Membership}");
        };
    }

    public JointPlan Plan { get; }

    public MembersCluster Cluster { get; }

    /// <summary>The outcomes that the applications have seen. They begin with a token of an earlier group on disks.</summary>
    public Observations Seen { get; } = new() { Token = Core.Locks.FencingToken.Of(BeginEpoch.Usual, 0) };

    /// <summary>The membership at the end of the chosen log.</summary>
    public Membership Membership => Cluster.Membership;

    /// <summary>The node whose last votes the database has lost unnoticed; null for none. Any other must never lack a vote.</summary>
    public NodeId? Forgetful { get; set; }

    private World World => Cluster.World;

    /// <summary>Adds the stopped node of a process that may open its journal.</summary>
    public Node AddNode(JointProcess process)
    {
        var node = Cluster.AddNode(process.Holder.Seat!.Id, process.Name);
        Cluster.Templates[node] = new Template(Plan.Voters, []) { IsFounder = process.Holder.IsFounder };
        (_processes[node], _byAddress[process.Name]) = (process, node);
        _byId.TryAdd(node.Id, []);
        _byId[node.Id].RemoveAll(former => !_processes[former].IsUp);
        if (_byId[node.Id].Exists(former => former.IsUp))
            World.Probes.Hit(JointProbe.FormerHolderRanBesideItsSuccessor);
        _byId[node.Id].Add(node);
        if (_isRestored)
            Cluster.Log.Ignore([node]);
        if (Plan.HasLease && !_areLeasesOver && process.Loan is null)
            AddLeaseUser(node);
        return node;
    }

    /// <summary>The database was restored, so the log that has been checked no longer binds any node.</summary>
    public void AbandonLog()
    {
        _isRestored = true;
        Cluster.Log.Abandon(Cluster.Nodes);
    }

    /// <summary>The replicas stop to compete for the lock.</summary>
    public void EndLeases()
    {
        _areLeasesOver = true;
        _leaseUsers.ForEach(user => user.Crash());
    }

    /// <summary>Keep-alives write no row, so only the hold keeps a former holder from renewing the lease of its own client.</summary>
    private void AddLeaseUser(Node node)
    {
        _leaseUsers.Add(Cluster.Group.Add(node, new RoleAddress(Role.Client, node.Name),
            () => new LockUser(Cluster, node, Seen) { Pace = Pace.Slow, ReleasePercent = 2 }, hasJournal: false));

        // The client reaches its own node only within the process.
        node.KnownClients.Add(node.Name);
    }

    private void Observe(Node node, Acceptor acceptor)
    {
        _processes[node].Observe(acceptor);
        if (!acceptor.Membership.IsKnown)
            return;
        if (!Membership.IsKnown)
            Cluster.Log.Found(new Reconfigure(acceptor.Membership, IsStopSign: true));
        if (acceptor.Membership.Group != Membership.Group)
            World.Violate(OneGroup, $"{node.Name} is in a second group: {acceptor.Membership}");
    }

    private IRecipient? Route(RoleHost from, RoleAddress to)
    {
        var (sender, isForNode) = (_processes.GetValueOrDefault(from.Node), to.Role is not (Role.Client or Role.Participant));
        if (_shell.BorrowsOnlyTheLog && sender is { Loan: not null } && from.Address.Role is Role.CommitAcceptor)
            return null;
        if (sender is not null && isForNode && to.Node == from.Node.Id)
            return sender.RoleOf(to.Role);

        // Rule 4.
        if (sender is { HasHold: false } && !_shell.SendsWithoutAHold)
        {
            World.Probes.Hit(JointProbe.MessageWasDroppedForLackOfAHold);
            return null;
        }

        if (!isForNode)
            return Cluster.Group.Find(to);
        var node = sender?.AddressOf(to.Node) is { } address ? NodeAt(address, to.Node) : AnyRunning(to.Node);
        return node is null ? null
            : to.Role == Role.Acceptor && to.Node == Forgetful ? new ForgetfulAcceptor(_processes[node])
            : Cluster.RoleOf(node, to.Role);
    }

    /// <summary>The node of a borrowed seat has the address of its borrower.</summary>
    private Node? NodeAt(string address, NodeId id) => _byAddress.GetValueOrDefault(address) is not { } node ? null
        : _processes[node].Borrowed.Cast<JointProcess>().FirstOrDefault(seat => seat.Node?.Id == id)?.Node ?? (node.Id == id ? node : null);

    /// <summary>Without the table, a sender knows only the Akka cluster, in which a former holder may still be a member.</summary>
    private Node? AnyRunning(NodeId id) =>
        _byId.GetValueOrDefault(id)?.FindAll(node => node.IsUp) is [_, ..] running ? World.Random.Pick(running) : null;

    private sealed class ForgetfulAcceptor(JointProcess process) : IRecipient
    {
        public Process Process => Acceptor.Process;

        public int ProcessIncarnation => Acceptor.ProcessIncarnation;

        private RoleHost Acceptor => process.RoleOf(Role.Acceptor);

        public void Take(Envelope envelope)
        {
            try
            {
                Acceptor.Take(envelope);
            }
            catch (AmnesiaException)
            {
                process.GiveUpForLostVotes();
            }
        }
    }
}
