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

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public Task A_missing_state_machine_should_be_pending_if_this_process_has_it(bool isHere) =>
        ExpectAsync(isPending: isHere, Refusal.NotInstalled, Status() with { Voters = [] }, isHere);

    [Theory]
    [InlineData(2, 2, true, true)]
    [InlineData(2, null, true, true)]
    [InlineData(2, 1, true, true)]
    [InlineData(2, null, false, true)]
    [InlineData(1, 1, true, false)]
    [InlineData(1, null, false, false)]
    public Task A_version_should_be_pending_if_a_voter_has_it(int first, int? second, bool isUp, bool isPending) =>
        ExpectAsync(isPending, Refusal.Version, Status(isUp) with
        {
            Machines = second is { } version ? [Report(First, first), Report(Second, version)] : [Report(First, first)],
        });

    [Theory]
    [InlineData(StateMachineCondition.Missing, StateMachineCondition.Running, true)]
    [InlineData(StateMachineCondition.Outdated, StateMachineCondition.Running, true)]
    [InlineData(StateMachineCondition.Missing, StateMachineCondition.Missing, false)]
    [InlineData(StateMachineCondition.Failed, StateMachineCondition.Running, false)]
    public Task A_stopped_state_machine_should_be_pending_if_the_leader_lacks_the_code_of_another_node(StateMachineCondition leader,
        StateMachineCondition other, bool isPending) => ExpectAsync(isPending, Refusal.Stopped, Status() with
        {
            Machines = [Report(First, 2) with { Condition = leader }, Report(Second, 2) with { Condition = other }],
        });

    private static MachineReport Report(NodeId node, int version) => new(node, "sum", StateMachineCondition.Running) { Version = version };

    private static StatusAnswer Status(bool isSecondUp = true) => new(1, First, Ballot.Zero with { Node = First }, IsLeaderHeard: true,
        [new(First, IsHeard: true, null, IsMember: true), new(Second, isSecondUp, null, IsMember: true)]);

    private static async Task ExpectAsync(bool isPending, Refusal reason, StatusAnswer status, bool isHere = false)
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

        RefusalRetries Retries(TimeSpan limit) =>
            new(session, new MachineAddress("sum", Version: 2), session.Runtime.Now, limit) { IsRegisteredHere = isHere };
    }
}
