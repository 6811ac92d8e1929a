using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Replica;
using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Simulation.Log.Mutants;

/// <summary>Releases a lock whatever token it is shown.</summary>
internal sealed class ReleaseWithoutItsToken : LogCores
{
    public override LockTable NewLocks(TableLimits limits) => new Wrong(limits);

    private sealed class Wrong(TableLimits limits) : LockTable(limits)
    {
        protected override RequestId Releasing(SessionId session, Release request) => HoldersOf(request.Name).FirstOrDefault().Owner;

        protected override bool MayRelease(FencingToken held, FencingToken shown) => true;
    }
}

/// <summary>Leaves a cancelled waiter in line.</summary>
internal sealed class CancelledWaiterGranted : LogCores
{
    public override LockTable NewLocks(TableLimits limits) => new Wrong(limits);

    private sealed class Wrong(TableLimits limits) : LockTable(limits)
    {
        protected override bool MayLeave(RequestId waiter) => false;
    }
}

/// <summary>A new leader counts a session's time from before it led.</summary>
internal sealed class TimeToLiveNotRestarted : LogCores
{
    public override SessionMonitor NewMonitor() => new Wrong();

    private sealed class Wrong : SessionMonitor
    {
        public override void Elected(TimeSpan now)
        {
            // forgets to
        }
    }
}

/// <summary>Ends a session long after its time has passed.</summary>
internal sealed class SessionsExpireLate : LogCores
{
    public override SessionMonitor NewMonitor() => new Wrong();

    private sealed class Wrong : SessionMonitor
    {
        public override void Expire(TimeSpan now, Func<SessionId, bool> expire) => base.Expire(now - TimeSpan.FromSeconds(4), expire);
    }
}

/// <summary>Acknowledges a keep-alive after it has proposed the session's end.</summary>
internal sealed class ExpiringSessionKept : LogCores
{
    public override SessionMonitor NewMonitor() => new Wrong();

    private sealed class Wrong : SessionMonitor
    {
        public override bool IsExpiring(SessionId session) => false;

        // That its silence is in the log would stop it, too.
        public override bool IsSilent(SessionId session) => base.IsSilent(session) && !base.IsExpiring(session);
    }
}

/// <summary>Acknowledges a keep-alive of a session whose silence stands in the log, where another leader may count it.</summary>
internal sealed class IdlenessNotEnded : LogCores
{
    public override SessionMonitor NewMonitor() => new Wrong();

    private sealed class Wrong : SessionMonitor
    {
        public override bool IsSilent(SessionId session) => false;
    }
}

/// <summary>Notes no session's silence: each leader begins to wait anew.</summary>
internal sealed class IdlenessNotReported : LogCores
{
    public override SessionMonitor NewMonitor() => new Wrong();

    private sealed class Wrong : SessionMonitor
    {
        public override void ReportIdle(TimeSpan now, TimeSpan longest, Func<SessionId, TimeSpan, bool> note)
        {
            // forgets to
        }
    }
}

/// <summary>A client counts its deadline from when the answer came.</summary>
internal sealed class DeadlineCountedFromTheAnswer : LogCores
{
    public override LockClient NewClient(ClientId self, ClientSecret secret, ClientSettings settings, Backoff backoff, long firstAttempt) =>
        new Wrong(self, secret, settings, backoff, firstAttempt);

    private sealed class Wrong(ClientId self, ClientSecret secret, ClientSettings settings, Backoff backoff, long firstAttempt)
        : LockClient(self, secret, settings, backoff, firstAttempt)
    {
        private readonly ClientSettings _settings = settings;

        protected override SessionKeeper Keep(SessionId session, TimeSpan openSentAt) => new WrongKeeper(session, openSentAt, _settings);
    }

    private sealed class WrongKeeper(SessionId session, TimeSpan openSentAt, ClientSettings settings)
        : SessionKeeper(session, openSentAt, settings)
    {
        protected override TimeSpan Counted(TimeSpan sentAt, TimeSpan answeredAt) => answeredAt;
    }
}

/// <summary>A client that takes its clock for as fast as everybody else's.</summary>
internal sealed class DriftNotAllowedFor : LogCores
{
    public override LockClient NewClient(ClientId self, ClientSecret secret, ClientSettings settings, Backoff backoff, long firstAttempt) =>
        new Wrong(self, secret, settings, backoff, firstAttempt);

    private sealed class Wrong(ClientId self, ClientSecret secret, ClientSettings settings, Backoff backoff, long firstAttempt)
        : LockClient(self, secret, settings, backoff, firstAttempt)
    {
        private readonly ClientSettings _settings = settings;

        protected override SessionKeeper Keep(SessionId session, TimeSpan openSentAt) => new WrongKeeper(session, openSentAt, _settings);
    }

    private sealed class WrongKeeper(SessionId session, TimeSpan openSentAt, ClientSettings settings)
        : SessionKeeper(session, openSentAt, settings)
    {
        protected override double Allowance => 0;
    }
}

/// <summary>Counts tokens from the beginning again when no lock is held.</summary>
internal sealed class TokenRestarted : LogCores
{
    public override LockTable NewLocks(TableLimits limits) => new Wrong(limits);

    private sealed class Wrong(TableLimits limits) : LockTable(limits)
    {
        private long _number;

        protected override FencingToken NextToken(LogIndex index)
        {
            _number = View(null, "").Any() ? _number + 1 : 1;
            return FencingToken.Of(0, _number);
        }
    }
}

/// <summary>Leaves out every other number.</summary>
internal sealed class NumbersLeftOut : LogCores
{
    public override LockTable NewLocks(TableLimits limits) => new Wrong(limits);

    private sealed class Wrong(TableLimits limits) : LockTable(limits)
    {
        protected override FencingToken NextToken(LogIndex index)
        {
            base.NextToken(index);
            return base.NextToken(index);
        }
    }
}

/// <summary>A leader calls a session ended when its time has passed, and writes nothing of it into the log.</summary>
internal sealed class ExpiryOutsideTheLog : LogCores
{
    public override SessionMonitor NewMonitor() => new Wrong();

    private sealed class Wrong : SessionMonitor
    {
        private readonly HashSet<SessionId> _expired = [];

        public override bool IsOpen(SessionId session) => base.IsOpen(session) && !_expired.Contains(session);

        public override void Expire(TimeSpan now, Func<SessionId, bool> expire) => base.Expire(now, _expired.Add);
    }
}

/// <summary>An acquire that is sent again goes to the end of the line.</summary>
internal sealed class OrderLostOnARetry : LogCores
{
    public override SessionTable NewTable(TableLimits limits) => new Wrong(NewRequests(limits));

    private sealed class Wrong(IRequestStateMachine requests) : SessionTable(requests)
    {
        protected override Answer Repeat(LogIndex index, SessionRequest request, Answer first)
        {
            if (request.Body is not Acquire acquire || first is not Queued)
                return first;
            if (this.Locks.Cancel(index, request.Session, new CancelAcquire(acquire.Name, request.Sequence)) is Cancelled)
                this.Locks.Acquire(index, new RequestId(request.Session, request.Sequence), acquire, _ => "");
            return first;
        }
    }
}

/// <summary>A leader leads on though its learner, by which it answers, stands still.</summary>
internal sealed class MuteLeaderStays : LogCores
{
    public override ReadIndexQueue NewQuestions(GroupSettings settings) => new Wrong(settings);

    private sealed class Wrong(GroupSettings settings) : ReadIndexQueue(settings)
    {
        public override bool HasWorkForLearner(LogIndex committed, LogIndex applied) => false;
    }
}
