using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Configuration;

namespace Akka.Consensus.Serialization;

/// <summary>
/// Replaces Akka's JSON serializer, under the same identifier, and refuses every message. Akka's JSON serializer instantiates the type that
/// the message names in <c>$type</c>, whoever sent it. Thread-safe.
/// </summary>
/// <remarks>
/// Configured as <c>akka.actor.serializers.json</c>. Akka uses JSON for every message type that is not bound to a serializer. An
/// application that sends its own messages between nodes must therefore bind them to a serializer of its own.
/// </remarks>
[System.ComponentModel.EditorBrowsable(System.ComponentModel.EditorBrowsableState.Never)]
public sealed class RefusingSerializer : Akka.Serialization.Serializer
{
    /// <summary>Called by Akka.</summary>
    /// <param name="system">The ActorSystem.</param>
    /// <param name="settings">Akka's settings for its JSON serializer; ignored.</param>
    public RefusingSerializer(ExtendedActorSystem system, Config settings)
        : base(system)
    {
    }

    /// <summary>The identifier of Akka's JSON serializer, so that its messages arrive here.</summary>
    public override int Identifier => 1;

    /// <inheritdoc/>
    public override bool IncludeManifest => false;

    /// <summary>Always throws.</summary>
    /// <exception cref="SerializationException">Always.</exception>
    public override byte[] ToBinary(object obj) => throw new SerializationException(
        $"{obj.GetType()} has no serializer of its own, and JSON is switched off: bind it in akka.actor.serialization-bindings");

    /// <summary>Always throws.</summary>
    /// <exception cref="SerializationException">Always. Akka drops the message.</exception>
    public override object FromBinary(byte[] bytes, Type type) => throw new SerializationException(
        "a message came as JSON, which could name any type, and was refused");
}
