using Akka.Consensus.Core;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Locks.Session;
using Xunit;

namespace Akka.Consensus.Tests.StateMachines;

/// <summary>A call for version 2 has no patience left, so the group's status decides whether its refusal is final.</summary>
public sealed class RefusalRetriesSpec
{
    private static readonly NodeId First = new("a");
    private static readonly NodeId Second = new("b");

    [Fact]
    public Task A_missing_state_machine_should_not_be_pending() => ExpectAsync(isPending: false, Refusal.NotInstalled, Status());

    [Theory]
    [InlineData(2, true, true)]
    [InlineData(null, true, true)]
    [InlineData(1, true, false)]
    [InlineData(null, false, false)]
    public Task A_version_should_be_pending_unless_a_voter_is_older_or_down(int? reported, bool isUp, bool isPending) =>
        ExpectAsync(isPending, Refusal.Version, Status(isUp) with
        {
            Machines = reported is { } version ? [Report(First, 2), Report(Second, version)] : [Report(First, 2)],
        });

    private static MachineReport Report(NodeId node, int version) => new(node, "sum", StateMachineCondition.Running) { Version = version };

    private static StatusAnswer Status(bool isSecondUp = true) => new(1, First, Ballot.Zero, IsLeaderHeard: true,
        [new(First, IsHeard: true, null, IsMember: true), new(Second, isSecondUp, null, IsMember: true)]);

    private static async Task ExpectAsync(bool isPending, Refusal reason, StatusAnswer status)
    {
        var session = new SessionClient(new LockClientSettings { RequestTimeout = TimeSpan.Zero }, new RecordedLog(),
            new TaskCompletionSource().Task, _ => call => ((StatusCall)call).Result.SetResult(status))
        {
            Epoch = () => 0,
        };
        var (withTime, late) = (Retries(TimeSpan.MaxValue), Retries(TimeSpan.Zero));

        Assert.True(await withTime.WaitAsync(reason, default));
        Assert.Equal(isPending, await withTime.WaitAsync(reason, default));
        Assert.Equal(isPending, await Record.ExceptionAsync(() => late.WaitAsync(reason, default)) is ConsensusUnavailableException);

        RefusalRetries Retries(TimeSpan limit) => new(session, new MachineAddress("sum", Version: 2), session.Runtime.Now, limit);
    }
}
