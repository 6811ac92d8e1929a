using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Support;
using Xunit;

namespace Akka.Consensus.Tests.Seats;

/// <summary>What the failure of a role on a borrowed seat means for the process.</summary>
[Trait("Tier", "gate")]
public sealed class BorrowedFailureSpec : LoanBed
{
    private const string Cause = "The spec has caused this.";

    [Fact]
    public async Task A_broken_invariant_should_stop_the_process()
    {
        var (replica, _, router) = await BorrowAsync();

        await FailAsync(router, new InvariantException(Cause));

        Assert.Contains(Cause, await replica.Consensus.Failed.WaitAsync(Patience), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(typeof(ForeignJournalException))]
    [InlineData(typeof(IOException))]
    public async Task Another_failure_should_only_end_the_loan_and_be_reported_once(Type failure)
    {
        var (replica, _, router) = await BorrowAsync();

        await FailAsync(router, (Exception)Activator.CreateInstance(failure, Cause)!);
        await UntilAsync(() => replica.Log.Any(IsReport));
        MayWrite.SetResult();

        await replica.UntilVotersAsync(1);
        Assert.False(replica.Consensus.Failed.IsCompleted);
        Assert.Contains("is released after a failure", Assert.Single(replica.Log, IsReport), StringComparison.Ordinal);
    }

    private static bool IsReport(string line) => line.Contains(Cause, StringComparison.Ordinal);

    private static async Task FailAsync(Router router, Exception failure)
    {
        await UntilAsync(() => router.Local(Role.RegisterLearner) is not null);
        router.Local(Role.RegisterLearner)!.Tell(new JobEnded(() => throw failure), ActorRefs.NoSender);
    }
}
