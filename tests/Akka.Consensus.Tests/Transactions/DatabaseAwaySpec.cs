using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Consensus.Transactions;
using Akka.Consensus.Transactions.Postgres;
using Npgsql;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>A participant whose database it has never reached.</summary>
public sealed class DatabaseAwaySpec(TransactionNode node) : IClassFixture<TransactionNode>
{
    private static readonly List<WeakReference> Made = [];

    [Fact(DisplayName = "What was aborted before the database was reached should leave nothing behind")]
    public async Task What_was_aborted_should_leave_nothing_behind()
    {
        const int Transactions = 20;
        await using var nowhere = NpgsqlDataSource.Create("Host=127.0.0.1;Port=1;Username=nobody");
        var props = PostgresParticipant.Props("away", nowhere, (_, _, _) => throw new NotSupportedException());
        var participant = node.System.ActorOf(props, "away");

        await AbortAsync(participant, Transactions);

        // Each is made once and read once; a participant that starts slowly reads them after the aborts.
        await UntilAsync(() =>
        {
            lock (Made)
                return Made.Count >= 2 * Transactions;
        });
        await UntilAsync(() =>
        {
            GC.Collect();
            lock (Made)
                return !Made.Exists(o => o.IsAlive);
        });
        await node.CrashAsync(participant);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private async Task AbortAsync(IActorRef participant, int transactions)
    {
        var outcomes = await Task.WhenAll(Enumerable.Range(0, transactions)
            .Select(_ => node.Begin(new(), (participant, new Noted())).CommitAsync(TimeSpan.FromSeconds(1))));
        Assert.All(outcomes, o => Assert.IsType<Aborted>(o));
    }

    /// <summary>An operation that shows whether somebody still has it.</summary>
    public sealed class Noted
    {
        public Noted()
        {
            lock (Made)
                Made.Add(new WeakReference(this));
        }
    }
}
