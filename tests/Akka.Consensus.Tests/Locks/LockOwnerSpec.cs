using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Locks.Session;
using Xunit;

namespace Akka.Consensus.Tests.Locks;

/// <summary>An owner knows of each loss without looking at all its handles. No timer runs here, as after a pause of the process.</summary>
public sealed class LockOwnerSpec
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly ManualClock _clock = new();
    private readonly LockOwner _owner = new();
    private long _operations;

    [Fact]
    public void An_owner_of_many_locks_should_check_one_deadline()
    {
        using var session = Session(1, Minute);
        for (var i = 0; i < 1000; i++)
            Hold(session);
        var reads = _clock.Reads;

        Assert.False(_owner.HasLost);

        Assert.Equal(reads + 1, _clock.Reads);
    }

    [Fact]
    public async Task An_owner_should_have_lost_when_the_earliest_hold_that_is_not_released_ends()
    {
        using var session = Session(1, 9 * Minute);
        Hold(session);
        Hold(session, 5 * Minute);
        Hold(session, 3 * Minute);
        await Hold(session, Minute).ReleaseAsync();

        _clock.Elapsed = 2 * Minute;
        Assert.False(_owner.HasLost);
        _clock.Elapsed = 3 * Minute;
        Assert.True(_owner.HasLost);
    }

    [Fact]
    public void An_owner_should_have_lost_when_the_deadline_of_any_of_its_sessions_has_passed()
    {
        using var longer = Session(1, 9 * Minute);
        using var shorter = Session(2, Minute);
        Hold(longer, 5 * Minute);
        Hold(shorter);

        _clock.Elapsed = Minute;

        Assert.True(_owner.HasLost);
    }

    [Fact]
    public void An_owner_should_have_lost_when_any_of_its_locks_is_revoked()
    {
        using var session = Session(1, Minute);
        Hold(session);

        Hold(session).OnLost(LossReason.Revoked, "operator");

        Assert.True(_owner.HasLost);
    }

    [Fact]
    public async Task An_owner_that_has_released_its_locks_should_outlive_their_session()
    {
        using var session = Session(1, Minute);
        var handle = Hold(session);
        Assert.Equal(session.Session, _owner.Session);

        await handle.ReleaseAsync();
        session.Lose();

        Assert.False(_owner.HasLost);
        Assert.Null(_owner.Session);
    }

    private SessionLease Session(long id, TimeSpan deadline) => new(new SessionId(id), deadline, deadline, _clock);

    private LockHandle Hold(SessionLease session, TimeSpan? maxHold = null)
    {
        var handle = Handles.Of(session, _owner, maxHold, ++_operations);
        _owner.Add(handle);
        session.Add(handle);
        return handle;
    }

    private sealed class ManualClock : ClientRuntime
    {
        public TimeSpan Elapsed { get; set; }

        public int Reads { get; private set; }

        public override TimeSpan Now
        {
            get
            {
                Reads++;
                return Elapsed;
            }
        }

        public override void SetDeadline(TimeSpan delay, Action action, Func<bool> isCancelled)
        {
        }
    }
}
