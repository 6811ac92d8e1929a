using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Leader;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Simulation.Log.Mutants;

/// <summary>A lock that was lost by exceeding its maximum hold time is released as if it were not lost.</summary>
internal sealed class PastMaxHoldReleasedAsIfInTime : LogCores
{
    public override ProposalDeduplicator NewRequests(Proposer proposer) => new Wrong(proposer);

    private sealed class Wrong(Proposer proposer) : ProposalDeduplicator(proposer)
    {
        public override bool Propose(Command command) => base.Propose(command is SessionRequest { Body: Release release } request
            ? request with { Body = release with { IsLost = false } } : command);
    }
}

/// <summary>A leader immediately ends a delay that began when a client closed a session that it had lost.</summary>
internal sealed class DelayOfALostSessionEndedAtOnce : LogCores
{
    public override LeaderRole NewLeaderRole(NodeId self, Quorum quorum, GroupSettings settings, Proposer proposer,
        IReadOnlyList<ILeaderWatch> machines)
    {
        var lost = new HashSet<SessionId>();
        return new LeaderRole(self, quorum, settings, NewElection(self, quorum, settings), proposer, new Requests(proposer, lost),
            [NewMonitor(), new Wrong(lost)], NewHandOver(settings), NewQuestions(settings));
    }

    private sealed class Requests(Proposer proposer, HashSet<SessionId> lost) : ProposalDeduplicator(proposer)
    {
        public override bool Propose(Command command)
        {
            if (command is CloseSession { IsLost: true } close)
                lost.Add(close.Session);
            return base.Propose(command);
        }
    }

    private sealed class Wrong(HashSet<SessionId> lost) : DelayMonitor
    {
        public override void Observe(TimeSpan now, Applied applied) =>
            base.Observe(now, !applied.Watched.OfType<UnwatchedSession>().Any(e => lost.Contains(e.Session)) ? applied : applied with
            {
                Watched =
                [
                    .. applied.Watched.OfType<DelayChange>()
                        .Select(IWatched (d) => d with { Delay = d.Delay with { Duration = TimeSpan.Zero } }),
                ],
            });
    }
}

/// <summary>An owner that has lost a lock keeps waiting for other locks.</summary>
internal sealed class LosersGoOnWaiting : LogCores
{
    public override LockClient NewClient(ClientId self, ClientSecret secret, ClientSettings settings, Backoff backoff, long firstAttempt) =>
        new Wrong(self, secret, settings, backoff, firstAttempt);

    private sealed class Wrong(ClientId self, ClientSecret secret, ClientSettings settings, Backoff backoff, long firstAttempt)
        : LockClient(self, secret, settings, backoff, firstAttempt)
    {
        protected override long OwnerIdOf(Acquire request) => 0;
    }
}

/// <summary>An owner whose lock is revoked stays queued, possibly for the same lock.</summary>
internal sealed class LosersStayQueued : LogCores
{
    public override LockTable NewLocks(TableLimits limits) => new Wrong(limits);

    private sealed class Wrong(TableLimits limits) : LockTable(limits)
    {
        protected override bool CancelsWaiterOnRevoke(RequestId waiter) => false;
    }
}

/// <summary>Passes the note of a release to every request that the release unblocks, whichever locks it gets.</summary>
internal sealed class NoteGivenToOthers : LogCores
{
    public override LockTable NewLocks(TableLimits limits) => new Wrong(limits);

    private sealed class Wrong(TableLimits limits) : LockTable(limits)
    {
        protected override bool ReceivesNote(bool hasOneOfTheLocks) => true;
    }
}
