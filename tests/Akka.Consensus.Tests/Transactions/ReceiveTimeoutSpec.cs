using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>An entity that passivates at its receive timeout must not be started again only for a forget.</summary>
public sealed class ReceiveTimeoutSpec : IAsyncLifetime
{
    private readonly TransactionNode _node = new() { Hocon = "akka.consensus.transactions.retry-interval = 100ms" };

    public Task InitializeAsync() => _node.InitializeAsync();

    public Task DisposeAsync() => _node.DisposeAsync();

    [Fact(DisplayName = "While an entity waits for a forget, its ticks should postpone its receive timeout")]
    public async Task Ticks_should_postpone_the_timeout()
    {
        var ticks = new ConcurrentQueue<ParticipantTimers.Due>();
        var entity = _node.System.ActorOf(Props.Create(() => new Passivating(ticks)));
        var unfinished = _node.System.ActorOf(Props.Create(() => new NeverFinishing()));

        Assert.IsType<Committed>(await _node.Begin(new(), (entity, "any"), (unfinished, "any")).ExecuteAsync(Patience));

        await UntilAsync(() => ticks.Count >= 3);
        Assert.DoesNotContain(ticks, tick => tick is INotInfluenceReceiveTimeout);
    }

    private sealed class Passivating : TransactionalActor<long>
    {
        private readonly ConcurrentQueue<ParticipantTimers.Due> _ticks;

        public Passivating(ConcurrentQueue<ParticipantTimers.Due> ticks)
            : base(0)
        {
            _ticks = ticks;
            SetReceiveTimeout(TimeSpan.FromHours(1));
        }

        public override string PersistenceId => "passivating";

        protected override bool AroundReceive(Receive receive, object message)
        {
            if (message is ParticipantTimers.Due { Message: null } tick && State > 0)
                _ticks.Enqueue(tick);
            return base.AroundReceive(receive, message);
        }

        protected override IEnumerable<string> KeysOf(object operation) => ["count"];

        protected override Vote Check(long state, object operation, out string? reason)
        {
            reason = null;
            return Vote.Yes;
        }

        protected override long Apply(long state, object operation) => state + 1;

        protected override void OnMessage(object message) => Unhandled(message);
    }

    /// <summary>It never acknowledges the commit, so the other participant gets no forget.</summary>
    private sealed class NeverFinishing : ParticipantActor
    {
        public override string PersistenceId => "never-finishing";

        protected override void Prepare(TransactionId id, object operation) => CastVote(id, Vote.Yes);

        protected override void Finish(TransactionId id, object operation, Decision decision)
        {
            // After a slow start, the next attempt waits for the end of the aborted one.
            if (decision == Decision.Abort)
                Finished(id);
        }

        protected override void OnMessage(object message) => Unhandled(message);
    }
}
