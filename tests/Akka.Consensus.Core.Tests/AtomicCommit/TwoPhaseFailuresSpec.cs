using Akka.Consensus.Core.AtomicCommit;
using Xunit;

namespace Akka.Consensus.Core.Tests.AtomicCommit;

/// <summary>
/// The outcome of two-phase commit when the coordinator, a participant, both or neither fail, at each point that matters. There are three
/// participants, and p1 is the one that fails. Failed nodes restart after 10 s. The client fails with the coordinator and never retries.
/// </summary>
public sealed class TwoPhaseFailuresSpec
{
    private static readonly Dictionary<string, Scene.Moment> Coordinator = new(StringComparer.Ordinal)
    {
        ["asks"] = (does, role, what) => does == "received" && what is Run,
        ["has all votes"] = (does, _, what) => does == "received" && what is Voted,
        ["tells a commit"] = (does, _, what) => does == "stored" && what is CommitDecided,
        ["is acknowledged"] = (does, _, what) => does == "received" && what is Acknowledged,
    };

    private static readonly Dictionary<string, Scene.Moment> Participant = new(StringComparer.Ordinal)
    {
        ["votes"] = (does, role, what) => does == "received" && role.Address.Name == "p1" && what is Prepare,
        ["tells its vote"] = (does, role, what) => does == "stored" && role.Address.Name == "p1" && what is Prepared,
        ["hears the decision"] = (does, role, what) => does == "received" && role.Address.Name == "p1" && what is Decide,
        ["acknowledges"] = (does, role, what) => does == "stored" && role.Address.Name == "p1" && what is BranchDecided,
    };

    [Theory(DisplayName = "Two-phase commit should reach the expected states during and after each failure: ")]

    // Neither fails.
    [InlineData("never", "never", "Commit, Commit, Commit", "Commit, Commit, Commit")]

    // The coordinator fails. If it has not decided, participants that voted yes are blocked. It restarts without a record of the
    // transaction, which means abort.
    [InlineData("before it asks", "never", "not asked, not asked, not asked", "Abort, Abort, Abort")]
    [InlineData("before it has all votes", "never", "in doubt, in doubt, in doubt", "Abort, Abort, Abort")]
    [InlineData("before it tells a commit", "never", "in doubt, in doubt, in doubt", "Commit, Commit, Commit")]
    [InlineData("before it is acknowledged", "never", "Commit, Commit, Commit", "Commit, Commit, Commit")]

    // A participant fails. Without its vote, the others abort. With its vote, they commit, and it learns that after its restart.
    [InlineData("never", "before it votes", "down, Abort, Abort", "Abort, Abort, Abort")]
    [InlineData("never", "before it tells its vote", "down, Abort, Abort", "Abort, Abort, Abort")]
    [InlineData("never", "before it hears the decision", "down, Commit, Commit", "Commit, Commit, Commit")]
    [InlineData("never", "before it acknowledges", "down, Commit, Commit", "Commit, Commit, Commit")]

    // Both fail.
    [InlineData("before it has all votes", "before it votes", "down, in doubt, in doubt", "Abort, Abort, Abort")]
    [InlineData("before it has all votes", "before it tells its vote", "down, in doubt, in doubt", "Abort, Abort, Abort")]
    [InlineData("before it tells a commit", "before it hears the decision", "in doubt, in doubt, in doubt", "Commit, Commit, Commit")]
    [InlineData("before it is acknowledged", "before it hears the decision", "down, Commit, Commit", "Commit, Commit, Commit")]
    [InlineData("before it is acknowledged", "before it acknowledges", "down, Commit, Commit", "Commit, Commit, Commit")]
    public void Two_phase_commit_with_failures_should_end_like_this(string coordinator, string participant, string meanwhile,
        string finally_)
    {
        var scene = new Scene(CommitProtocol.TwoPhase);
        if (coordinator != "never")
            scene.CrashAt("n1", Coordinator[coordinator["before it ".Length..]])
                .At(Coordinator[coordinator["before it ".Length..]], () => scene.Crash("c1"));
        if (participant != "never")
            scene.CrashAt("p1", Participant[participant["before it ".Length..]]);

        scene.Begin().Pass(10);
        var states = scene.States;
        scene.Restart("n1").Restart("p1").Pass(10).Restart("p1").Pass(10);

        Assert.Equal((meanwhile, finally_), (states, scene.States));
    }

    [Fact(DisplayName = "A participant in doubt should abort when another has not voted, even if the coordinator is down")]
    public void A_participant_in_doubt_should_abort_when_a_fellow_has_not_voted()
    {
        var scene = new Scene(CommitProtocol.TwoPhase);
        scene.CrashAt("n1", (does, _, what) => does == "received" && what is Voted);
        scene.At((does, _, what) => does == "received" && what is Run, () => scene.Divide(["n1"], ["p3"], 1));

        scene.Begin().Pass(10);

        Assert.Equal("Abort, Abort, Abort", scene.States);
    }

    [Fact(DisplayName = "A client's retry after a coordinator crash should not begin an aborted transaction again")]
    public void A_client_that_asks_again_should_not_begin_once_more_what_was_aborted()
    {
        var scene = new Scene(CommitProtocol.TwoPhase);
        scene.CrashAt("n1", (does, _, what) => does == "stored" && what is AbortDecided);
        scene.At((does, _, what) => does == "received" && what is Run, () => scene.Divide(["n1"], ["p3"], 4));

        scene.Begin().Pass(6);
        scene.Restart("n1").Pass(10);

        Assert.Equal(Decision.Abort, scene.Answer);
        Assert.DoesNotContain(scene.Durable, d => d.Change is CommitDecided);
    }
}
