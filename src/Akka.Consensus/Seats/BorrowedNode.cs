using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Actors.Hooks;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Journal;
using Akka.Consensus.Transactions.Runtime;
using Akka.Event;

namespace Akka.Consensus.Seats;

/// <summary>
/// Runs a <see cref="RoleActor"/> for each role of a <see cref="Loan"/>, and then releases its seat. Nothing is restarted after a failure:
/// if the group still needs the seat, it is borrowed again. It has a thread, because opening and releasing a seat wait for the database.
/// </summary>
internal sealed class BorrowedNode
{
    private readonly ExtendedActorSystem _system;
    private readonly Consensus _consensus;
    private readonly KeeperThread _keeper;
    private readonly Loan _loan;
    private readonly ILoggingAdapter _log;
    private readonly Router _router;
    private readonly Dictionary<Role, IActorRef> _roles = [];

    // Completes when the first role stops, with its failure if it knows one.
    private readonly TaskCompletionSource<Exception?> _stopped = new();
    private Task<bool>? _handOver;

    /// <summary>Starts the node as soon as its journal may be read.</summary>
    public BorrowedNode(ExtendedActorSystem system, Consensus consensus, KeeperThread keeper, Loan loan)
    {
        (_system, _consensus, _keeper, _loan, _log) = (system, consensus, keeper, loan, system.ConsensusLog("seat"));
        var identity = new GroupIdentity(() => _log) { IsSeated = true };
        _router = new Router(Id, consensus.Peers, keeper.Hold)
        {
            Identity = identity,
            Senders = new Senders(consensus.Peers, consensus.Settings) { Node = Id, Identity = identity },
        };
        keeper.Attach(() => new NodeStatus(system.Provider.DefaultAddress.ToString(), identity.Membership));
        new Thread(Run) { IsBackground = true, Name = "akka.consensus.borrowed-seat" }.UnsafeStart();
    }

    private NodeId Id => _loan.Seat.Id;

    private bool IsOver => _consensus.Failed.IsCompleted || _system.WhenTerminated.IsCompleted || _keeper.Hold.Lost.IsCompleted
        || _keeper.Read(_ => _loan.TryEnd(HasHandedOver));

    private void Run()
    {
        OpenJournal? journal = null;
        try
        {
            if (!TryAwait(_keeper.Opened))
                return;
            var store = new SeatStore(_keeper);
            journal = JournalExtension.Get(_system).OpenBorrowed(store);

            // The process's own seat reports an outage of the database.
            store.ReportRetries(_ => { });
            Serve(store, journal);
        }
        catch (Exception failure)
        {
            Report(failure.Message);
        }
        finally
        {
            _stopped.TrySetResult(null);
            _consensus.Peers.Borrowed.Remove(Id, _router);
            foreach (var role in _roles.Values)
                role.Tell(PoisonPill.Instance);
            if (journal is not null)
                JournalExtension.Get(_system).CloseBorrowed(journal);
            _keeper.Release();
        }
    }

    private void Serve(SeatStore store, OpenJournal journal)
    {
        // The process's own node reports the faults of a state machine.
        var cores = VoterCores.OfProcess(Id, Quorum.None, _consensus);
        var loading = store.LoadAsync(journal, VoterCores.Roles.Select(IdOf), IdOf(Role.Learner), _log);
        if (!TryAwait(loading))
            return;
        if (loading.Result is { } failure)
            throw failure;
        _consensus.Peers.Borrowed.Add(Id, _router);
        foreach (var role in VoterCores.Roles)
        {
            _roles[role] = _system.SystemActorOf(RoleActor.PropsOf(role, _ => Begin(cores.New(role)), _consensus, _router, journal),
                $"consensus-borrowed-{_loan.Seat.Name}-{RolePaths.NameOf(role)}-{Guid.NewGuid():N}");
        }

        // An actor whose constructor fails calls no hook.
        if (!TryAwait(Task.WhenAny([_stopped.Task, .. _roles.Values.Select(role => role.WatchAsync())])))
            return;
        var cause = _stopped.Task.IsCompleted ? _stopped.Task.Result : null;
        if (cause is JournalCorruptException or AmnesiaException)
            _log.Error("The borrowed seat {0} cannot vote. {1}", _loan.Seat.Name, SeatDamage.Mark(_keeper, cause).Message);
        else
            Report(cause?.Message ?? "One of its roles has stopped.");
    }

    private string IdOf(Role role) => RoleActor.PersistenceOf(_consensus.Settings.Group, role).Id;

    private RoleIncarnation Begin(IRole core) => new(core, new Hooks(this, core));

    /// <returns>False if the loan ends first.</returns>
    private bool TryAwait(Task task)
    {
        while (Task.WaitAny([task], _consensus.Settings.HeartbeatInterval) < 0)
        {
            if (IsOver)
                return false;
        }

        return true;
    }

    private bool HasHandedOver()
    {
        return (_handOver ??= HandOverAsync()) is { IsCompletedSuccessfully: true, Result: true };

        async Task<bool> HandOverAsync() =>
            await RunAsync(Role.Coordinator).ConfigureAwait(false) && await RunAsync(Role.CommitAcceptor).ConfigureAwait(false);

        Task<bool> RunAsync(Role role) => new TransactionHandOver(role).RunAsync(_roles[role], () => !_stopped.Task.IsCompleted);
    }

    private void Report(string failure)
    {
        var seat = _loan.Seat.Name;
        if (!IsOver && !Watchdog.IsShuttingDown(_system))
            _log.Warning("The borrowed seat {0} is released after a failure, and borrowed again if necessary. {1}", seat, failure);
    }

    private sealed class Hooks(BorrowedNode node, IRole core) : RoleHooks
    {
        public override void Started()
        {
            (core as AdministeredLeader)?.BeginStop(Clock.Now);
            AfterStep();
        }

        public override void AfterStep()
        {
            var identity = node._router.Identity;
            if (core is not Acceptor acceptor || (ReferenceEquals(identity.Membership, acceptor.Membership) && identity.Stamp is not null))
                return;
            identity.Membership = acceptor.Membership;
            node._keeper.WakeUp();
        }

        public override bool TryAbandonNode(Exception failure)
        {
            node._stopped.TrySetResult(failure);
            return true;
        }

        public override void Stopped() => node._stopped.TrySetResult(null);
    }
}
