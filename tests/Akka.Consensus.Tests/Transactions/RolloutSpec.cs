using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Tests.Journal;
using Akka.Consensus.Transactions;
using Akka.Consensus.Transactions.Runtime;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>A later release has added a property to an operation, and this process does not know it.</summary>
public sealed class RolloutSpec(TransactionNode node) : IClassFixture<TransactionNode>
{
    [Fact]
    public async Task A_participant_should_vote_only_while_the_property_is_unused()
    {
        var bank = node.System.ActorOf(Props.Create(() => new Bank("voting")));

        var unused = await node.CommitWrittenAsync(bank, FromLaterRelease(node.System, tip: 0));
        var used = await node.CommitWrittenAsync(bank, FromLaterRelease(node.System, tip: 30));

        Assert.IsType<Committed>(unused);
        Assert.Equal(AbortKind.Conflict, Assert.IsType<Aborted>(used).Kind);
        Assert.Contains("Complete the rollout", ((Aborted)used).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_entity_that_replays_the_property_should_let_the_call_retry_until_it_has_the_newer_release()
    {
        var writer = node.System.ActorOf(Props.Create(() => new JournalWriterActor("bank-moved")));
        await writer.Ask<string>(new Changed(FromLaterRelease(node.System, tip: 30)), Patience);

        var bank = node.System.ActorOf(Props.Create(() => new Bank("moved")), "moved");
        var call = node.Begin(new(), (bank, new Move("ada", 1))).ExecuteAsync(Patience);
        await UntilAsync(() => node.CountEvents("bank-moved") > 2);
        Assert.Matches("bank-moved .* this release lacks", string.Join('\n', ParticipantProblems.Of(node.System).Degrading));

        await node.CrashAsync(bank);
        node.System.ActorOf(Props.Create(() => new Bank("upgraded")), "moved");

        Assert.IsType<Committed>(await call);
    }

    [Fact]
    public async Task A_setting_should_turn_the_refusals_off()
    {
        var folder = Directory.CreateTempSubdirectory("akka-consensus-");
        await using (var voter = new SoleVoter(folder.FullName, "transactions.refuse-dropped-data = off"))
        {
            var (move, checks) = (new Move("ada", 100), OperationChecks.Of(voter.System));

            Assert.Null(checks.FindUnknownMember(FromLaterRelease(voter.System, tip: 30), move));
            Assert.Null(checks.FindLoss(move, move with { Amount = 0 }));
            Assert.NotNull(OperationChecks.Of(node.System).FindLoss(move, move with { Amount = 0 }));
        }

        folder.Delete(recursive: true);
    }

    private static Operation FromLaterRelease(ActorSystem system, long tip)
    {
        var (later, extended) = (new LaterMove("ada", 100, tip), (ExtendedActorSystem)system);
        var sent = OperationChecks.Of(system).Inspect(later, Operations.Write(extended, later), out _);
        var json = $"{sent.Content}".Replace(typeof(LaterMove).FullName!, typeof(Move).FullName, StringComparison.Ordinal);
        return sent with { Manifest = Operations.Write(extended, new Move("", 0)).Manifest, Content = Core.Value.Of(json) };
    }

    private sealed record LaterMove(string Account, long Amount, long Tip = 0);
}
