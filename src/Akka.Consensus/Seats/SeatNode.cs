using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Journal;
using Akka.Event;
using NodeAddress = Akka.Actor.Address;

namespace Akka.Consensus.Seats;

/// <summary>Connects a node to its seat: reports its state, takes its peers from the table, and logs what it waits for.</summary>
/// <remarks>After <see cref="Attach"/>, only the <see cref="KeeperThread"/> calls it.</remarks>
internal sealed class SeatNode(ExtendedActorSystem system, Consensus consensus, KeeperThread keeper)
{
    private static readonly TimeSpan FailurePatience = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(30);

    private readonly ILoggingAdapter _log = system.ConsensusLog("seat");
    private readonly Episode _failure = new();
    private readonly Episode _cutOff = new();
    private readonly PeerReach _reach = new(system.Provider.DefaultAddress);
    private readonly SeatContact _own = new(system.Provider.DefaultAddress, consensus.Settings.Seats.Application);
    private NodeAddress[] _found = [];
    private string? _loss;
    private TimeSpan? _progressAt;

    private NodeStatus Status => new($"{_own}", Peers.Identity.Membership)
    {
        Leads = consensus.View.Leads,
        LacksQuorum = Peers.Identity.Membership.IsKnown ? consensus.View.LacksQuorum : Peers.StandByFor is not [_, ..],
        IsStopping = consensus.View.IsStopping || consensus.Failed.IsCompleted,
        LongestSession = new[] { consensus.View.LongestSession, consensus.Settings.Client.SessionTimeToLive }.Max(),
        ClearedLoss = consensus.Settings.Seats.ClearedLoss,
    };

    private Peers Peers => consensus.Peers;

    public void Attach() => keeper.Attach(() => Status, Stepped);

    private void Stepped()
    {
        var (seats, failure, wait) = keeper.Read(holder => (holder.Peers.ToList(), holder.Failure, holder.DescribeWait()));
        Meet(seats);
        foreach (var (loan, borrowed) in keeper.StartLoans())
        {
            _log.Warning("Too few voters run, so this process borrows the free seat {0} until the voters have changed.", loan.Seat.Name);
            _ = new BorrowedNode(system, consensus, borrowed, loan);
        }

        if (!Peers.Identity.Membership.IsVoter(consensus.Settings.NodeId) && keeper.Read(holder => holder.Loans.Current.Count == 0))
            keeper.Database.CloseIdleConnections();
        LogLoss(keeper.RecordedLoss);
        var wasFailing = _failure.IsReported;
        if (_failure.IsDue(Clock.Now, failure is not null, FailurePatience))
        {
            // A silent database is noticed late, so the time that remains may be much less than takeover-wait.
            var remaining = keeper.Read(holder => holder.HeldUntil).TotalSeconds - JournalHold.Now.TotalSeconds;
            _log.Warning("The database cannot be used, so no lock is granted. Held locks last for up to {0:0} s. {1}",
                Math.Max(0, remaining), failure);
        }
        else if (wasFailing && failure is null)
        {
            _log.Info("The database can be used again.");
        }

        if (failure is null)
            Peers.Database.NoteResponse(_loss ?? keeper.Database.LossRisk);

        if (wait is null)
        {
            _progressAt = null;
        }
        else if (failure is null && !(Clock.Now - _progressAt < ProgressInterval))
        {
            // A short wait for a stopping holder is part of an ordinary deployment.
            var isOrdinary = _progressAt is null && keeper.Read(holder =>
                holder.Phase == SeatPhase.Waiting && holder.View.Table.Seats[holder.Seat!.Index].IsStopping);
            _progressAt = Clock.Now;
            if (isOrdinary)
                _log.Info("{0}", wait);
            else
                _log.Warning("{0}", wait);
        }
    }

    private void LogLoss(string? loss)
    {
        if (loss is not null && loss != _loss)
            _log.Error("{0}", loss);
        _loss = loss;
    }

    /// <summary>Stops this process if it must yield to the holder of another seat.</summary>
    /// <returns>Whether the two are replicas of each other.</returns>
    private bool Admit(Seat seat, SeatContact other)
    {
        if (_own.IsLocalBeside(other))
        {
            keeper.Lose(new JournalException($"This process listens only on {_own.Address.Host}, but a deployment at "
                + $"{Security.Printable.Text(other.Address.Host!)} uses the group '{consensus.Settings.Group}' in this database. Use "
                + "another database for development. To use the deployment's locks, set akka.consensus.client-only to true."));
            return false;
        }

        if (other.IsLocalBeside(_own))
            return false;
        if (_own.FindClash(other, consensus.Settings.Group) is not { } clash)
            return true;
        var wasFirst = keeper.Opened.IsCompleted && keeper.Opened.Result.TakenIn < seat.TakenIn;
        if (!wasFirst)
            keeper.Lose(new JournalException(clash));
        return false;
    }

    private void Meet(List<Seat> seats)
    {
        var found = new List<(Seat Seat, NodeAddress Address)>();

        // While this process waits, its own id still runs elsewhere.
        foreach (var seat in seats.Where(seat => seat.Id != consensus.Settings.NodeId))
        {
            if (SeatContact.Parse(seat.Address) is not { Address: var address } contact || !Admit(seat, contact))
                continue;
            found.Add((seat, address));
            Peers.Routes.Gates.Contacts!.Add(address);
            Peers.AddJoined(seat.Id);

            // A seat's former holder may still be a member of the cluster, so the table decides where its node runs.
            if (Peers.Find(seat.Id) != address)
                Peers.Add(seat.Id, address);
        }

        // The node of a released seat stays a member for a while. Akka would log an error for each attempt to reach its former address.
        foreach (var gone in _found.Except(found.Select(peer => peer.Address)))
            Peers.Routes.Gates.Contacts!.Remove(gone);
        _found = [.. found.Select(peer => peer.Address)];
        Peers.Discovery.Found = new FoundPeers([.. _found], Search.Complete);
        CheckReach(found);
    }

    /// <summary>A newcomer must reach the voters, and the leader must reach each newcomer. Other pairs need not talk.</summary>
    private void CheckReach(List<(Seat Seat, NodeAddress Address)> peers)
    {
        var (now, status, voters) = (Clock.Now, Status, keeper.Read(holder => holder.View.Table.Voters));
        keeper.CutOff = _reach.Update(now, peers.ConvertAll(peer =>
            (peer.Seat.Id, peer.Address, Peers.Book.IsHeardAt(now, peer.Address), !peer.Seat.IsStopping && IsNeeded(peer.Seat.Id))));
        if (_cutOff.IsDue(now, keeper.CutOff is not null, TimeSpan.Zero))
            _log.Warning("{0}", keeper.CutOff);

        bool IsNeeded(Core.NodeId id) => status.Leads ? !status.Membership.UsedIds.Contains(id) : status.LacksQuorum && voters.Contains(id);
    }
}
