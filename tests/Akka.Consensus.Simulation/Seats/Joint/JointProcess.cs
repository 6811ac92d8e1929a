using Akka.Consensus.Core;
using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Seats.Joint;

/// <summary>A replica that runs all roles of a node on its seat.</summary>
internal sealed class JointProcess : SeatProcess
{
    private readonly SeatedGroup _group;
    private readonly Dictionary<NodeId, string> _addresses = [];
    private Membership _membership = Membership.Unknown;
    private bool _lacksQuorum;
    private bool _isRetiring;

    public JointProcess(ReplicaSet replicas, string name, SeatedGroup group)
        : base(replicas, name) => _group = group;

    private JointProcess(JointProcess owner, Loan loan)
        : base(owner, loan) => _group = owner._group;

    /// <summary>Null until the journal may be opened.</summary>
    public Node? Node { get; private set; }

    public override bool HasRecovered => Node is { IsUp: true };

    /// <summary>Null while that role is down.</summary>
    public AdministeredLeader? Proposer => Node is null ? null : (AdministeredLeader?)RoleOf(Role.Proposer).Core;

    /// <summary>The newest membership that its acceptor has known.</summary>
    public Membership Membership => _membership;

    /// <summary>Whether another node has proven that its journal has lost votes.</summary>
    public bool LacksVotes { get; private set; }

    public RoleHost RoleOf(Role role) => _group.Cluster.RoleOf(Node!, role);

    /// <summary>The process that the table has last named for an id; null if it has named none.</summary>
    public string? AddressOf(NodeId id) => Owner is JointProcess owner ? owner.AddressOf(id)
        : Borrowed.Prepend(this).FirstOrDefault(seat => seat.Holder.Seat!.Id == id)?.Name ?? _addresses.GetValueOrDefault(id);

    /// <summary>Asks a role to hand over its transactions, and returns whether it has.</summary>
    public bool TryLeave(Role role) => _group.Cluster.TryLeave(Node!, role);

    /// <summary>As in the product, the acceptor stops permanently, and the process exits.</summary>
    public void GiveUpForLostVotes()
    {
        (LacksVotes, Farewell) = (true, new Farewell { HasLostVotes = true });
        World.Probes.Hit(JointProbe.SeatHadLostVotes);
        Leave();
    }

    public void Observe(Acceptor acceptor)
    {
        if (!ReferenceEquals(_membership, acceptor.Membership))
            WakeUp();
        _membership = acceptor.Membership;
        if (Loan is not null)
            Proposer?.BeginStop(Node!.Now);
        if (acceptor.IsRemoved && !_isRetiring && Loan is null)
        {
            _isRetiring = true;
            Run(new Shutdown(this).Retire());
        }
    }

    protected override NodeStatus ReadStatus() => new(Name, _membership)
    {
        Leads = Proposer is { Leader.IsServing: true },
        LacksQuorum = _membership.IsKnown ? LacksQuorum() : !IsStandingByForMembers(),
        IsStopping = StoppingSince is not null || HasFailed,
        LongestSession = Proposer?.Leader.LongestSession ?? TimeSpan.Zero,
    };

    protected override void Stepped()
    {
        base.Stepped();
        foreach (var peer in Holder.Peers)
            _addresses[peer.Id] = peer.Address;
        if (Node is not null || IsLeaving || !Holder.MayOpenJournal)
            return;
        Node = _group.AddNode(this);
        new SeatStorage(this, Node).WakeUp();
    }

    protected override SeatProcess Borrow(Loan loan) => new JointProcess(this, loan);

    protected override bool TryHandOver() => HasRecovered && TryLeave(Role.Coordinator) && TryLeave(Role.CommitAcceptor);

    protected override void BeginShutdown() => Run(new Shutdown(this).Stop());

    protected override void PauseNode(long length)
    {
        if (Node is not { } node)
            return;
        node.Pause();
        World.Schedule.After(length, node.Resume);
    }

    protected override void StopNode() => Node?.Crash();

    private bool IsStandingByForMembers() =>
        Proposer is { Roster.IsStandingBy: true } role && role.Roster.Contacts(role.Clock.Read(Node!.Now)) is [_, ..];

    /// <summary>As in the product, a node that is no admitted member keeps its last verdict.</summary>
    private bool LacksQuorum()
    {
        if (Proposer is not { Leader: { IsAdmitted: true } leader } role || leader.Membership.Find(Node!.Id) is null)
            return _lacksQuorum;
        var (now, voters) = (role.Clock.Read(Node.Now), leader.Membership.Voters);
        return _lacksQuorum = !leader.HasLeader && 2 * voters.Count(id => leader.Election.Hears(now, id)) <= voters.Length;
    }
}
