using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Backpressure;
using Xunit;

namespace Akka.Consensus.Core.Tests.AtomicCommit;

/// <summary>What the voters do when a participant's process reports that it cannot start. Here it does so whenever it is asked.</summary>
public sealed class FaultyParticipantSpec
{
    public static TheoryData<CommitProtocol> Protocols => [CommitProtocol.TwoPhase, CommitProtocol.PaxosCommit];

    [Theory]
    [MemberData(nameof(Protocols))]
    public void An_abort_should_soon_be_abandoned_at_all_voters(CommitProtocol protocol)
    {
        var scene = new Scene(protocol).Crash("p2").Begin();

        ReportFaults(scene, seconds: 10);

        Assert.Equal(Decision.Abort, scene.Answer);
        Assert.All(VotersOf(scene), voter => Assert.Empty(voter.Active));
    }

    [Theory]
    [MemberData(nameof(Protocols))]
    public void A_commit_should_be_kept_and_rarely_repeated_and_arrive_when_the_participant_starts(CommitProtocol protocol)
    {
        var scene = new Scene(protocol).CrashAt("p2", (does, _, what) => does == "sent" && what is Decide).Begin();
        ReportFaults(scene, seconds: 20);
        scene.Sent.Clear();

        ReportFaults(scene, seconds: 120);

        Assert.InRange(scene.Sent.Count(sent => sent.To.Name == "p2"), 3, 6);
        Assert.Equal("Commit, Commit, Commit", scene.Restart("p2").Pass(1).States);
        Assert.All(VotersOf(scene.Pass(70)), voter => Assert.Empty(voter.Active));
    }

    private static IEnumerable<CoordinatorRole> VotersOf(Scene scene) =>
        scene.Bank.Plan.NodeIds.Select(node => (CoordinatorRole)scene.Bank.Coordinators(node).Core!);

    private static void ReportFaults(Scene scene, int seconds)
    {
        for (var step = 0; step < 20 * seconds; step++)
        {
            foreach (var voter in scene.Pass(0.05).Bank.Plan.NodeIds.Select(scene.Bank.Coordinators))
            {
                voter.Call<CoordinatorRole>((core, now, effects) =>
                    core.Receive(now, voter.Address, new FaultsFound(core.ParticipantBackoff.TakeSuspects(now, limit: 1)), effects));
            }
        }
    }
}
