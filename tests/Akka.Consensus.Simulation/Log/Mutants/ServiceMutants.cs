using Akka.Consensus.Actors;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Leader;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Simulation.Log.Mutants;

/// <summary>Releases a lock whatever token the request has.</summary>
internal sealed class ReleaseWithoutItsToken : LogCores
{
    public override LockTable NewLocks(TableLimits limits) => new Wrong(limits);

    private sealed class Wrong(TableLimits limits) : LockTable(limits)
    {
        protected override RequestId ReleaseTarget(SessionId session, Release request) => HoldersOf(request.Name).FirstOrDefault().Owner;

        protected override bool MayRelease(FencingToken held, FencingToken shown) => true;
    }
}

/// <summary>Leaves a cancelled waiter in the queue.</summary>
internal sealed class CancelledWaiterGranted : LogCores
{
    public override LockTable NewLocks(TableLimits limits) => new Wrong(limits);

    private sealed class Wrong(TableLimits limits) : LockTable(limits)
    {
        protected override bool MayCancelWaiter(RequestId waiter) => false;
    }
}

/// <summary>A new leader counts a session's time to live from before its election.</summary>
internal sealed class TimeToLiveNotRestarted : LogCores
{
    public override SessionMonitor NewMonitor() => new Wrong();

    private sealed class Wrong : SessionMonitor
    {
        public override void Elected(TimeSpan now)
        {
            // deliberately omitted
        }
    }
}

/// <summary>Ends a session long after its time to live has passed.</summary>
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

        // The idleness recorded in the log would also prevent the acknowledgement.
        public override bool IsSilent(SessionId session) => base.IsSilent(session) && !base.IsExpiring(session);
    }
}

/// <summary>Acknowledges a keep-alive of a session whose idleness is recorded in the log, where another leader may count it.</summary>
internal sealed class IdlenessNotEnded : LogCores
{
    public override SessionMonitor NewMonitor() => new Wrong();

    private sealed class Wrong : SessionMonitor
    {
        public override bool IsSilent(SessionId session) => false;
    }
}

/// <summary>Never records a session's idleness, so each leader starts to wait again.</summary>
internal sealed class IdlenessNotReported : LogCores
{
    public override SessionMonitor NewMonitor() => new Wrong();

    private sealed class Wrong : SessionMonitor
    {
        public override void ReportIdle(TimeSpan now, TimeSpan longest, Func<SessionId, TimeSpan, bool> note)
        {
            // deliberately omitted
        }
    }
}

/// <summary>A client counts its deadline from the arrival of the answer.</summary>
internal sealed class DeadlineCountedFromTheAnswer : LogCores
{
    public override LockClient NewClient(ClientId self, ClientSecret secret, ClientSettings settings, Backoff backoff, long firstAttempt) =>
        new Wrong(self, secret, settings, backoff, firstAttempt);

    private sealed class Wrong(ClientId self, ClientSecret secret, ClientSettings settings, Backoff backoff, long firstAttempt)
        : LockClient(self, secret, settings, backoff, firstAttempt)
    {
        private readonly ClientSettings _settings = settings;

        protected override SessionKeeper NewSessionKeeper(SessionId session, TimeSpan openSentAt) =>
            new WrongKeeper(session, openSentAt, _settings);
    }

    private sealed class WrongKeeper(SessionId session, TimeSpan openSentAt, ClientSettings settings)
        : SessionKeeper(session, openSentAt, settings)
    {
        protected override TimeSpan LeaseStart(TimeSpan sentAt, TimeSpan answeredAt) => answeredAt;
    }
}

/// <summary>A client that does not allow for clock drift.</summary>
internal sealed class DriftNotAllowedFor : LogCores
{
    public override LockClient NewClient(ClientId self, ClientSecret secret, ClientSettings settings, Backoff backoff, long firstAttempt) =>
        new Wrong(self, secret, settings, backoff, firstAttempt);

    private sealed class Wrong(ClientId self, ClientSecret secret, ClientSettings settings, Backoff backoff, long firstAttempt)
        : LockClient(self, secret, settings, backoff, firstAttempt)
    {
        private readonly ClientSettings _settings = settings;

        protected override SessionKeeper NewSessionKeeper(SessionId session, TimeSpan openSentAt) =>
            new WrongKeeper(session, openSentAt, _settings);
    }

    private sealed class WrongKeeper(SessionId session, TimeSpan openSentAt, ClientSettings settings)
        : SessionKeeper(session, openSentAt, settings)
    {
        protected override double DriftMargin => 0;
    }
}

/// <summary>Restarts the token numbers when no lock is held.</summary>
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

/// <summary>Skips every other token number.</summary>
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

/// <summary>A leader reports a session as ended when its time to live has passed, without writing the expiry to the log.</summary>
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

/// <summary>A retried acquire moves to the end of the queue.</summary>
internal sealed class OrderLostOnARetry : LogCores
{
    public override SessionTable NewTable(TableLimits limits, NodeMachines machines) => new Wrong(NewRequests(limits, machines));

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

/// <summary>A leader keeps leading although its learner, which it needs to answer clients, has stalled.</summary>
internal sealed class MuteLeaderStays : LogCores
{
    public override ReadIndexQueue NewQuestions(GroupSettings settings) => new Wrong(settings);

    private sealed class Wrong(GroupSettings settings) : ReadIndexQueue(settings)
    {
        public override bool HasWorkForLearner(LogIndex committed, LogIndex applied) => false;
    }
}
