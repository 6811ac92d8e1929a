using Akka.Actor;

namespace Shop;

/// <summary>The singleton that numbers the customers in the queue. It runs only while its node has the lease.</summary>
internal sealed class Tickets : ReceiveActor
{
    private long _last;

    public Tickets() => Receive<string>(_ => Sender.Tell(++_last));
}

/// <summary>A sharded entity that counts the articles in one customer's cart. Its shard runs only while it has a lease.</summary>
internal sealed class Cart : ReceiveActor
{
    private long _articles;

    public Cart() => Receive<string>(_ => Sender.Tell(++_articles));
}
