using System.Threading.Channels;
using Akka.Actor;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Consensus.Core.Locks;
using Xunit;

namespace Akka.Consensus.Tests.Events;

/// <summary>Lock events as an application receives them through Distributed PubSub.</summary>
public sealed class PublishedEventsSpec
{
    [Fact(DisplayName = "The leader should publish lock events to subscribers on every cluster member")]
    public async Task What_happens_to_a_lock_should_be_published()
    {
        // The long timeout makes a leader change on a busy machine unlikely. A leader change can duplicate or drop an event.
        await using var cluster = TestCluster.With("publish-events = on");
        await cluster.InitializeAsync();
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        var member = cluster.Member();
        var locks = ReplicatedLocks.Get(member);
        var subscribers = new[] { member, cluster.Node(0), cluster.Node(1), cluster.Node(2) }.Select(Subscribe).ToList();

        // A subscription spreads by gossip. Until it has, published events do not reach every member.
        var first = Task.WhenAll(subscribers.Select(s => s.ReadAsync(patience.Token).AsTask()));
        while (!first.IsCompleted)
        {
            await using var held = await locks.Get("waking").AcquireAsync(cancellationToken: patience.Token);
            await Task.WhenAny(first, Task.Delay(100, patience.Token));
        }

        var taken = await locks.Get("published", new LockOptions { Value = "mine" }).AcquireAsync(cancellationToken: patience.Token);
        await taken.ReleaseAsync(patience.Token);

        foreach (var (subscriber, begun) in subscribers.Zip(await first))
        {
            var messages = new List<PublishedLockEvents> { begun };
            while (!messages[^1].Events.Any(e => e is { Kind: LockEventKind.Released, Name: "published" }))
                messages.Add(await subscriber.ReadAsync(patience.Token));

            // On a busy machine the leader may have changed. Each leader publishes without gaps, and all publish the same event for a
            // position.
            foreach (var (one, next) in messages.Zip(messages.Skip(1)).Where(m => m.Item1.PublishedBy == m.Item2.PublishedBy))
                Assert.Equal(one.Events[^1].Position, next.After);
            var ours = messages.SelectMany(m => m.Events).Where(e => e.Name == "published").DistinctBy(e => e.Position).ToList();
            Assert.Equal([LockEventKind.Granted, LockEventKind.Released], ours.Select(e => e.Kind));
            Assert.Equal((taken.Token, "mine"), (ours[0].Token, ours[0].Text));
        }
    }

    private static ChannelReader<PublishedLockEvents> Subscribe(ActorSystem system)
    {
        var messages = Channel.CreateUnbounded<PublishedLockEvents>();
        var subscriber = system.ActorOf(Props.Create(() => new Subscriber(messages)));
        DistributedPubSub.Get(system).Mediator.Tell(new Subscribe(PublishedLockEvents.Topic, subscriber), subscriber);
        return messages.Reader;
    }

    private sealed class Subscriber : ReceiveActor
    {
        public Subscriber(Channel<PublishedLockEvents> messages)
        {
            Receive<PublishedLockEvents>(m => messages.Writer.TryWrite(m));
            Receive<SubscribeAck>(_ => { });
        }
    }
}
