using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Consensus.Transactions;
using Akka.Consensus.Transactions.Postgres;
using Npgsql;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>A participant that has never reached its database.</summary>
public sealed class DatabaseAwaySpec(TransactionNode node) : IClassFixture<TransactionNode>
{
    private static readonly List<WeakReference> Made = [];

    [Fact(DisplayName = "Transactions that were aborted before the database was reached should leave nothing in memory")]
    public async Task What_was_aborted_should_leave_nothing_behind()
    {
        const int Transactions = 20;
        await using var nowhere = NpgsqlDataSource.Create("Host=127.0.0.1;Port=1;Username=nobody");
        var props = PostgresParticipant.Props("away", nowhere, (_, _, _) => throw new NotSupportedException());
        var participant = node.System.ActorOf(props, "away");

        await AbortAsync(participant, Transactions);

        // Each operation is created once and deserialized once. A participant that starts slowly deserializes them after the aborts.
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

    /// <summary>An operation that shows whether it is still referenced.</summary>
    public sealed class Noted
    {
        public Noted()
        {
            lock (Made)
                Made.Add(new WeakReference(this));
        }
    }
}
