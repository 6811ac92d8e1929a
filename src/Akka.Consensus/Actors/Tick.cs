namespace Akka.Consensus.Actors;

/// <summary>The message of an actor's own timer.</summary>
internal sealed class Tick
{
    public static Tick Instance { get; } = new();
}
