using Akka.Actor;
using Akka.Persistence;

namespace DeployedShop;

/// <summary>A singleton that acknowledges each value after it has stored it.</summary>
internal sealed class Counter : ReceivePersistentActor
{
    public const string Increment = "increment";

    private long _value;

    public Counter()
    {
        Recover<long>(stored => _value = stored);
        Command<string>(_ => Persist(_value + 1, stored => Sender.Tell(_value = stored)));
    }

    public override string PersistenceId => "counter";
}
