using System.Collections.Immutable;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Configuration;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Seats;

namespace Akka.Consensus.Simulation.Seats;

/// <summary>What the nodes' journals say about the group. A restore takes it back together with the database. Immutable.</summary>
internal sealed record GroupHistory
{
    public Membership Membership { get; init; } = Membership.Unknown;

    /// <summary>The membership in each id's journal.</summary>
    public ImmutableDictionary<NodeId, Membership> Known { get; init; } = [];

    public ImmutableHashSet<NodeId> Damaged { get; init; } = [];
}

/// <summary>
/// Gives the holders of seats what their nodes would report. It changes the members while most voters run, with the product's policy but
/// without Paxos, which <see cref="Joint.JointRun"/> has.
/// </summary>
internal sealed class SeatedNodes(ReplicaSet replicas)
{
    public const int Voters = 3;

    private const long Gather = Schedule.Second;
    private const long LongestHandOver = 9 * Schedule.Second;

    public GroupHistory History { get; set; } = new();

    public Membership Membership => History.Membership;

    public bool HasQuorum => IsMajorityActive(Membership.Voters);

    public bool IsDamaged(NodeId id) => History.Damaged.Contains(id);

    public void Tick()
    {
        var active = replicas.Holders.Where(process => process.IsActive).ToList();
        var leader = HasQuorum ? active.Find(process => Membership.IsVoter(IdOf(process))) : null;
        var next = leader is not null ? Step(IdOf(leader), active) : Membership.IsKnown ? null : Found(active);
        if (next is not null)
        {
            History = History with { Membership = next with { Revision = Membership.Revision + 1 } };
            replicas.World.Trace.Note("group", $"{Membership}");
        }

        if (leader is not null || next is not null)
        {
            var informed = active.Select(IdOf).Where(Membership.UsedIds.Contains);
            History = History with { Known = History.Known.SetItems(informed.Select(id => KeyValuePair.Create(id, Membership))) };
        }

        foreach (var process in replicas.Holders.Cast<StandInProcess>().Where(process => !process.IsPaused).ToList())
            Report(process, leader, mayChange: next is not null || Membership.IsChanging);
    }

    /// <summary>Damages the journal of a stopped member, unless the group could not recover from that.</summary>
    public void Damage()
    {
        var stopped = Membership.Members.Where(m => !replicas.Holders.Any(process => process.Holder.Seat?.Id == m.Id)).ToList();
        var isTolerated = Membership is { Voters.Length: Voters, IsChanging: false } && !Membership.Voters.Any(IsDamaged);
        if (!isTolerated || stopped.Count == 0)
            return;
        var id = replicas.World.Random.Pick(stopped).Id;
        History = History with { Damaged = History.Damaged.Add(id) };
        replicas.World.Faults.Note(Fault.FlippedBit, id.Value, "has a damaged journal");
    }

    private static NodeId IdOf(SeatProcess process) => process.Holder.Seat!.Id;

    private static Member Learner(NodeId id) => new(id, MemberRole.Learner, LogIndex.Zero, Journal: 0);

    private static Membership? Found(List<SeatProcess> active) =>
        active.Find(process => process.Holder.IsFounder) is { } founder ? Membership.First(round: 1, [Learner(IdOf(founder))]) : null;

    private SeatProcess? ActiveOn(NodeId id) => replicas.Holders.FirstOrDefault(process => process.IsActive && IdOf(process) == id);

    private bool IsMajorityActive(ImmutableArray<NodeId> voters) => 2 * voters.Count(id => ActiveOn(id) is not null) > voters.Length;

    private Membership? Step(NodeId leader, List<SeatProcess> active)
    {
        var present = Membership;
        if (!present.Former.IsEmpty)
            return IsMajorityActive(present.Former) ? present with { Former = [] } : null;
        if (active.Select(IdOf).Except(present.UsedIds).ToList() is [_, ..] newcomers)
            return present with { Members = [.. present.Members.Concat(newcomers.Select(Learner)).OrderBy(m => m.Id)] };
        var voters = present.Voters.Select(Describe).ToList();
        var learners = present.With(MemberRole.Learner).Select(m => Describe(m.Id)).ToList();
        var (policy, spares) = (new SeatVoterPolicy(leader, Voters, Voters), learners.FindAll(learner => learner.IsAvailable));
        if ((policy.Replace(voters, spares) ?? policy.Improve(voters, spares)) is { } target)
            return (present with { Target = target }).Seal(LogIndex.Zero, leader, MemberRole.Learner);

        // The autopilot removes stopped learners, and an operator may remove any.
        var removed = learners.FindAll(learner =>
            replicas.World.Faults.IsOver ? IsDamaged(learner.Id) : replicas.World.Random.Percent(learner.IsAvailable ? 1 : 5));
        return removed.Count > 0 ? present.Retire(removed.ConvertAll(learner => learner.Id)) : null;
    }

    private Candidate Describe(NodeId id) => new(id, ActiveOn(id) switch
    {
        null => Availability.Lost,
        { StoppingSince: null } => Availability.Available,
        _ => Availability.Stopping,
    });

    private void Report(StandInProcess process, SeatProcess? leader, bool mayChange)
    {
        var known = process.HasRecovered ? History.Known.GetValueOrDefault(IdOf(process), Membership.Unknown) : Membership.Unknown;
        process.Report(new NodeStatus(process.Name, known)
        {
            Leads = process == leader,
            LacksQuorum = process.HasRecovered && leader is null,
            IsStopping = process.StoppingSince is not null,
        });
        if (process.Loan is not null)
            return;
        var stopping = replicas.World.Schedule.Now - process.StoppingSince;
        if (known.IsKnown && known.Retired.Contains(IdOf(process)))
            process.Leave(new Farewell(IsHandedOver: true, IsRemoved: true));
        else if (stopping >= (process.IsActive && mayChange ? LongestHandOver : Gather))
            process.Leave(new Farewell(IsHandedOver: process.IsActive && leader is not null));
    }
}
