using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Locks.Session;
using Xunit;

namespace Akka.Consensus.Tests.Locks;

/// <summary>The log of a session, in virtual time.</summary>
public sealed class SessionLogSpec
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly RecordedLog _log = new();
    private readonly ManualRuntime _time = new();

    [Fact]
    public void Each_change_of_a_session_should_be_logged_once()
    {
        using var lease = new SessionLease(new SessionId(7), 10 * Second, 5 * Second, _time) { Log = new SessionLog(_log, _time) };
        lease.Add(Handles.Of(lease));

        _time.AdvanceTo(6 * Second);
        lease.Extend(16 * Second, 11 * Second);
        _time.AdvanceTo(60 * Second);

        _log.ShouldBe("^WARNING Session 7 is suspended", "^INFO Session 7 is confirmed", "suspended", "expired.* The lock 'x' is lost");
    }

    [Fact]
    public void Thousands_of_losses_should_take_a_few_lines()
    {
        var (log, names) = (new SessionLog(_log, _time), Enumerable.Range(0, 5000).Select(i => $"lock-{i}").ToList());

        names.ForEach(name => log.Lost(name, LossReason.Revoked, "on-call"));
        _time.AdvanceTo(60 * Second);
        log.Ended(new SessionId(7), "has expired", names);

        _log.ShouldBe([.. Enumerable.Repeat("on-call force-released it", 10), "4990 more locks", "5000 locks are lost.* and 4990 more"]);
    }

    private sealed class ManualRuntime : ClientRuntime
    {
        private readonly PriorityQueue<(Action Run, Func<bool> IsCancelled), TimeSpan> _timers = new();
        private TimeSpan _now;

        public override TimeSpan Now => _now;

        public override void SetDeadline(TimeSpan delay, Action action, Func<bool> isCancelled) =>
            _timers.Enqueue((action, isCancelled), _now + delay);

        public void AdvanceTo(TimeSpan end)
        {
            while (_timers.TryPeek(out _, out _now) && _now <= end)
            {
                if (_timers.Dequeue() is var timer && !timer.IsCancelled())
                    timer.Run();
            }

            _now = end;
        }
    }
}
