using System.Reflection;
using Akka.Actor;

namespace Akka.Consensus.Internals;

/// <summary>The private messages between a shard coordinator and its regions.</summary>
internal static class ShardingProtocol
{
    private static readonly ConstructorInfo? NewBeginHandOff = Message("BeginHandOff");
    private static readonly ConstructorInfo? NewHandOff = Message("HandOff");
    private static readonly ConstructorInfo? NewShardStopped = Message("ShardStopped");
    private static readonly ConstructorInfo? NewGetShardHome = Message("GetShardHome");
    private static readonly FieldInfo? HandedOff = NewHandOff?.DeclaringType!.GetField("Shard");
    private static readonly FieldInfo? Home = AkkaSharding.TypeOf("ShardCoordinator+ShardHome")?.GetField("Ref");
    private static readonly Type? StopperType = AkkaSharding.TypeOf("ShardRegion+HandOffStopper");

    /// <summary>Whether this version of Akka.NET has all these parts. Call nothing else otherwise.</summary>
    public static bool IsKnown => AkkaSharding.Takes(StopperType, typeof(IActorRef))
        && Array.TrueForAll<object?>([NewBeginHandOff, HandedOff, NewShardStopped, NewGetShardHome, Home], part => part is not null);

    /// <summary>Makes a region forget where a shard runs.</summary>
    public static object BeginHandOff(IActorRef shard) => NewBeginHandOff!.Invoke([AkkaSharding.IdOf(shard)]);

    /// <summary>Makes a region stop a shard gracefully.</summary>
    public static object HandOff(IActorRef shard) => NewHandOff!.Invoke([AkkaSharding.IdOf(shard)]);

    /// <summary>The id of the shard; null unless the message is a <see cref="HandOff"/>.</summary>
    public static string? ShardIn(object message) => Read(HandedOff!, message) as string;

    /// <summary>The response to <see cref="HandOff"/>.</summary>
    public static object ShardStopped(string id) => NewShardStopped!.Invoke([id]);

    /// <summary>Asks a coordinator for a shard's region. It allocates a shard that has none.</summary>
    public static object GetShardHome(IActorRef shard) => NewGetShardHome!.Invoke([AkkaSharding.IdOf(shard)]);

    /// <summary>Null unless the message is the response to <see cref="GetShardHome"/>.</summary>
    public static IActorRef? RegionIn(object? message) => Read(Home!, message) as IActorRef;

    /// <summary>Who waits for a shard while it stops its entities for a hand-off; null at other times.</summary>
    public static IActorRef? RequesterOf(IActorRef shard) =>
        shard.Children().FirstOrDefault(child => child.ActorType() == StopperType).Argument<IActorRef>();

    private static object? Read(FieldInfo field, object? owner) => owner?.GetType() == field.DeclaringType ? field.GetValue(owner) : null;

    private static ConstructorInfo? Message(string name) =>
        AkkaSharding.TypeOf($"ShardCoordinator+{name}")?.GetConstructor([typeof(string)]);
}
