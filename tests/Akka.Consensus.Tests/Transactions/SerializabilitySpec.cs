using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Consensus.Checkers.Transactions;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Serialization;
using Akka.Consensus.TestKit;
using Akka.Consensus.Transactions;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>Concurrent transactions read and write real actors, which they reach in different orders.</summary>
public sealed class SerializabilitySpec
{
    private const int Callers = 4;
    private const int CallsEach = 25;

    private readonly ConcurrentQueue<TransactionCall> _history = [];
    private long _time;

    [Fact]
    public async Task The_history_of_transactional_actors_should_be_strictly_serializable()
    {
        await using var cluster = await ConsensusTestCluster.StartAsync(new() { Voters = 1 });
        var system = cluster[cluster.Roles[0]].System;
        IActorRef[] cells = [.. Enumerable.Range(0, 3).Select(i => system.ActorOf(Props.Create<Cell>(i), $"cell-{i}"))];

        await Task.WhenAll(Enumerable.Range(0, Callers).Select(async caller =>
        {
            var random = new Random(caller);
            for (var i = 0; i < CallsEach; i++)
            {
                Part[] parts = [.. cells.OrderBy(_ => random.Next()).Take(2).Select(cell => new Part(cell, random.Next(2) == 0))];
                await CallAsync(system, $"{caller}.{i}", i % 2 == 0 ? CommitProtocol.TwoPhase : CommitProtocol.PaxosCommit, parts);
            }
        }));

        var last = await CallAsync(system, "last", CommitProtocol.TwoPhase, [.. cells.Select(cell => new Part(cell, IsWrite: false))]);
        var writers = cells.SelectMany((cell, i) => last.ResultOf<Writers>(i).Ids.Select(id => (cell.Path.Name, Id: id)));
        Assert.Empty(StrictSerializability.FindAnomalies(_history, writers.ToLookup(write => write.Name, write => write.Id)));
    }

    private async Task<Committed> CallAsync(ActorSystem system, string id, CommitProtocol protocol, Part[] parts)
    {
        var transaction = AtomicCommit.Get(system).Begin(new() { Protocol = protocol });
        foreach (var part in parts)
            transaction.Enlist(part.Cell, new Access(id, part.IsWrite));
        var start = Interlocked.Increment(ref _time);
        var commit = Assert.IsType<Committed>(await transaction.ExecuteAsync(Patience));
        _history.Enqueue(new TransactionCall(id, start, Interlocked.Increment(ref _time), IsCommitted: true,
            [.. parts.Where(part => part.IsWrite).Select(part => part.Cell.Path.Name)],
            parts.Select((part, i) => (part.Cell.Path.Name, commit.ResultOf<Writers>(i).Ids.Count(other => other != id))).ToDictionary()));
        return commit;
    }

    private sealed record Part(IActorRef Cell, bool IsWrite);

    private sealed record Access(string Id, bool IsWrite);

    private sealed record Writers(string[] Ids);

    private sealed record Delayed(object Message);

    private sealed class Cell(int number) : TransactionalActor<Writers>(new Writers([]))
    {
        private readonly Random _delays = new(number);

        public override string PersistenceId => $"cell-{number}";

        protected override IEnumerable<string> KeysOf(object operation) => ["value"];

        protected override Vote Check(Writers state, object operation, out string? reason)
        {
            reason = null;
            return ((Access)operation).IsWrite ? Vote.Yes : Vote.ReadOnly;
        }

        protected override Writers Apply(Writers state, object operation) => new([.. state.Ids, ((Access)operation).Id]);

        protected override object ResultOf(Writers state, object operation) => state;

        // One coordinator would reach all actors in the same order, which hides most anomalies.
        protected override bool AroundReceive(Receive receive, object message)
        {
            if (message is not Packet { Message: Core.AtomicCommit.Prepare } || _delays.Next(2) == 0)
                return base.AroundReceive(receive, message is Delayed delayed ? delayed.Message : message);
            Context.System.Scheduler.ScheduleTellOnce(TimeSpan.FromMilliseconds(20), Self, new Delayed(message), Sender);
            return true;
        }
    }
}
