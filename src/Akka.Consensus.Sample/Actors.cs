using Akka.Actor;
using Akka.Consensus;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Fencing;

namespace Shop;

/// <summary>The singleton that numbers the customers in the queue.</summary>
internal sealed class Tickets(Stock stock, ILogger<Tickets> log) : Counter("tickets", stock, log);

/// <summary>A sharded entity that counts the articles in one customer's cart.</summary>
internal sealed class Cart(string customer, Stock stock, ILogger<Cart> log) : Counter($"carts/{customer}", stock, log);

/// <summary>
/// Counts in the shared database. The database refuses an instance that has been replaced, for example while it was paused.
/// </summary>
internal abstract partial class Counter : ReceiveActor
{
    private readonly string _name;
    private readonly ILogger _log;
    private readonly FencingToken _token = Context.GetFencingToken();

    protected Counter(string name, Stock stock, ILogger log)
    {
        (_name, _log) = (name, log);
        ReceiveAsync<string>(async _ =>
        {
            IActorRef sender = Sender;
            try
            {
                sender.Tell(await stock.CountAsync(name, _token));
            }
            catch (StaleTokenException)
            {
                LogRefused(name, _token.Value);
            }
        });
    }

    protected override void PreStart() => LogActivity(_name, "started", _token.Value, DateTime.UtcNow);

    protected override void PostStop() => LogActivity(_name, "stopped", _token.Value, DateTime.UtcNow);

    [LoggerMessage(LogLevel.Information, "{Actor} {Change} with token {Token} at {Time:O}")]
    private partial void LogActivity(string actor, string change, long token, DateTime time);

    [LoggerMessage(LogLevel.Warning, "The database refused a write of {Actor} with the stale token {Token}")]
    private partial void LogRefused(string actor, long token);
}
