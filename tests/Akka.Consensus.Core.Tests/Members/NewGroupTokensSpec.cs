using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Core.Support;
using Xunit;

namespace Akka.Consensus.Core.Tests.Members;

/// <summary>Where the tokens of a restored or recovered group begin.</summary>
public sealed class NewGroupTokensSpec
{
    private const long Now = 5000;

    private static readonly NodeId Node = new("d");
    private static readonly Membership Old = ChangingGroup.At(Versions.Current);

    [Theory]
    [InlineData(0, 7, 0, 1)]
    [InlineData(1, Now - 1, 0, 1)]
    [InlineData(3, 7, 0, 3)]
    [InlineData(1, Now, 0, 2)]
    [InlineData(1, 7, 5, 5)]
    [InlineData(3, 7, 2, 3)]
    public void A_restore_should_keep_the_epoch_of_the_tokens_unless_the_clock_is_behind_or_an_operator_asks(int old, long last, int asked,
        int expected)
    {
        var next = new NewEpoch(Epoch: 9, Group: 5) { Floor = Now, MinTokenEpoch = asked };

        var log = next.Restore(Node, incarnation: 7, SnapshotAfter(new BeginEpoch(old) { Floor = last }), Old);

        Assert.Equal(new BeginEpoch(expected) { Floor = Now }, log.Entries[0]);
    }

    [Theory]
    [InlineData(Now - 1, 1)]
    [InlineData(Now + 1, 2)]
    public void A_recovery_should_compare_the_clock_with_a_floor_that_is_only_in_the_log(long floor, int expected)
    {
        var survivor = new AcceptorState(Node, Quorum.None, incarnation: 0);
        survivor.Recover(new AcceptorCheckpoint(new Genesis(Node, [], 7), 1, Ballot.Zero, Ballot.Zero, LogIndex.Zero, Fingerprint.Empty,
            [new BeginEpoch(1) { Floor = floor }], LogIndex.Zero));

        var log = new NewEpoch(Epoch: 1, Group: 5) { Floor = Now }.Recover(survivor, snapshot: null);

        Assert.Equal(new BeginEpoch(expected) { Floor = Now }, log?.Entries[1]);
    }

    private static Snapshot SnapshotAfter(Command entry)
    {
        var table = new SessionTable(new StateMachineTable(new LockTable(TableLimits.Standard), [], (_, _) => { }));
        var writer = new StateWriter();
        table.Apply(new LogIndex(1), entry, new Effects());
        MembershipCodec.Write(writer, Old);
        table.Write(writer);
        return Snapshot.Of(new LogIndex(1), new Fingerprint(1), writer.ToArray());
    }
}
