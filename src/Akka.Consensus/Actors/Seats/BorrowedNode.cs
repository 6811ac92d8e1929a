using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Journal;
using Akka.Consensus.Serialization;
using Akka.Event;
using RoleAddress = Akka.Consensus.Core.RoleAddress;

namespace Akka.Consensus.Actors.Seats;

/// <summary>
/// Runs the roles of a <see cref="Loan"/> on one thread, and then releases its seat. Nothing is restarted after a failure: if the group
/// still needs the seat, it is borrowed again.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "Other threads may post after the end. The queue has no handle.")]
internal sealed class BorrowedNode : ISeatUser
{
    private readonly ExtendedActorSystem _system;
    private readonly Consensus _consensus;
    private readonly KeeperThread _keeper;
    private readonly Loan _loan;
    private readonly ILoggingAdapter _log;
    private readonly GroupIdentity _identity;
    private readonly Router _router;
    private readonly BlockingCollection<Action> _work = [];
    private readonly List<IActorRef> _mailboxes = [];

    /// <summary>Starts the node as soon as its journal may be read.</summary>
    public BorrowedNode(ExtendedActorSystem system, Consensus consensus, KeeperThread keeper, Loan loan)
    {
        (_system, _consensus, _keeper, _loan, _log) = (system, consensus, keeper, loan, system.ConsensusLog("seat"));
        _identity = new GroupIdentity(() => _log) { Format = consensus.Settings.Limits.Format };
        _router = new Router(Id, consensus.Peers, keeper.Hold)
        {
            Identity = _identity,
            Senders = new Senders(consensus.Peers, consensus.Settings) { Node = Id, Identity = _identity },
        };
        keeper.Attach(this);
        new Thread(Run) { IsBackground = true, Name = "akka.consensus.borrowed-seat" }.UnsafeStart();
    }

    public NodeStatus Status => new(_system.Provider.DefaultAddress.ToString(), _identity.Membership);

    private NodeId Id => _loan.Seat.Id;

    private bool IsProcessEnding => _consensus.Failed.IsCompleted || _system.WhenTerminated.IsCompleted;

    public void Stepped()
    {
    }

    private void Run()
    {
        BorrowedJournal? journal = null;
        try
        {
            while (!_keeper.Opened.Wait(_consensus.Settings.HeartbeatInterval))
            {
                if (IsOver(handOver: () => false))
                    return;
            }

            Serve(journal = new BorrowedJournal(_system, _keeper, _log, _work.Add));
        }
        catch (Exception failure)
        {
            Report(failure);
        }
        finally
        {
            _consensus.Peers.Borrowed.Remove(Id, _router);
            _mailboxes.ForEach(mailbox => mailbox.Tell(PoisonPill.Instance));
            journal?.Close();
            _keeper.Release();
        }
    }

    private void Serve(BorrowedJournal journal)
    {
        var settings = _consensus.Settings;
        var cores = new VoterCores(Id, Quorum.None, settings, _consensus.StateMachines, Random.Shared)
        {
            HeapBytes = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes,
        };
        var (acceptor, proposer) = (cores.NewAcceptor(), cores.NewProposer());
        var (coordinator, votes) = (cores.NewCoordinator(), cores.NewCommitAcceptor());

        // The process's own node reports the faults of a state machine.
        var learner = cores.NewLearner((_, _) => { }, _ => { }).Role;
        List<BorrowedRole> roles =
        [
            Host(Role.Acceptor, acceptor), Host(Role.Learner, learner), Host(Role.Proposer, proposer),
            Host(Role.RegisterAcceptor, cores.NewRegisterAcceptor()), Host(Role.RegisterProposer, cores.NewRegisterProposer()),
            Host(Role.RegisterLearner, cores.NewRegisterLearner()), Host(Role.CommitAcceptor, votes), Host(Role.Coordinator, coordinator),
        ];
        roles.ForEach(role => role.Recover());
        _consensus.Peers.Borrowed.Add(Id, _router);
        roles.ForEach(role => role.Start(PublishMembership));
        proposer.BeginStop(Clock.Now);
        while (!IsOver(() => coordinator.TryLeave(Clock.Now) && votes.TryLeave(Clock.Now)))
        {
            roles.ForEach(role => role.Tick());
            var tickAt = Clock.Now + settings.HeartbeatInterval;
            while (tickAt - Clock.Now is { Ticks: > 0 } remaining && _work.TryTake(out var work, remaining))
            {
                work();
                PublishMembership();
            }
        }

        BorrowedRole Host(Role role, IRole core)
        {
            var inlet = _consensus.Peers.Routes.At(_system.Provider.DefaultAddress, role);
            var host = new BorrowedRole(new RoleAddress(role, Id.Value), core, _consensus, journal, _router, inlet, _work.Add)
            {
                CountQueued = () => _work.Count,
            };
            _router.Add(role, StartMailbox(host));
            return host;
        }

        void PublishMembership()
        {
            if (ReferenceEquals(_identity.Membership, acceptor.Membership) && _identity.Stamp is not null)
                return;
            _identity.Membership = acceptor.Membership;
            _keeper.WakeUp();
        }
    }

    private IActorRef StartMailbox(BorrowedRole role)
    {
        var props = Props.Create(() => new Mailbox(role, _work)).WithDeploy(Deploy.Local).WithDispatcher("akka.consensus.dispatcher");
        _mailboxes.Add(_system.SystemActorOf(props, $"consensus-borrowed-{Guid.NewGuid():N}"));
        return _mailboxes[^1];
    }

    private bool IsOver(Func<bool> handOver) =>
        IsProcessEnding || _keeper.Hold.Lost.IsCompleted || _keeper.Read(_ => _loan.TryEnd(handOver));

    private void Report(Exception failure)
    {
        var seat = _loan.Seat.Name;
        if (failure is JournalCorruptException or AmnesiaException)
            _log.Error("The borrowed seat {0} cannot vote. {1}", seat, SeatDamage.Mark(_keeper, failure).Message);
        else if (!IsOver(handOver: () => false))
            _log.Warning("The borrowed seat {0} is released after a failure, and borrowed again if necessary. {1}", seat, failure.Message);
    }

    /// <summary>Takes the messages for one role. Its <see cref="Backlog"/> decides which of them may be dropped.</summary>
    private sealed class Mailbox : ReceiveActor
    {
        public Mailbox(BorrowedRole role, BlockingCollection<Action> work) => Receive<Packet>(packet =>
        {
            var sender = Sender;
            work.Add(() => role.Receive(packet, sender));
        });
    }
}
