using Akka.Consensus.Simulation.Exploration.Engine;
using Akka.Consensus.Simulation.Exploration.Specs;
using Xunit;

namespace Akka.Consensus.Core.Tests.Members;

/// <summary>Explores every state of a small change: three acceptors, one replaced, two ballots before and two after.</summary>
public sealed class StopSignExplorationSpec
{
    [Fact]
    [Trait("Tier", "long")]
    public void One_log_should_be_chosen_in_every_state() => Assert.Null(Explorer.Run(new StopSignSpec()).Counterexample);

    [Fact]
    public void Entries_behind_the_stop_sign_should_fork_the_log() => Assert.NotNull(Explorer.Run(new GoesOn()).Counterexample);

    [Fact]
    public void Votes_without_the_sealed_log_should_fork_the_log() => Assert.NotNull(Explorer.Run(new VotesEarly()).Counterexample);

    private sealed class GoesOn : StopSignSpec
    {
        protected override bool MayContinue(int log) => true;
    }

    private sealed class VotesEarly : StopSignSpec
    {
        protected override bool Votes(bool hasSealedLog, bool isSecond) => isSecond || !hasSealedLog;
    }
}
