using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Internals;
using Akka.Persistence.Journal;
using Akka.Persistence.Snapshot;
using Akka.Serialization;

namespace Akka.Consensus.Serialization;

/// <summary>
/// Replaces Akka's JSON serializer, under the same identifier, and refuses every message. Akka's JSON serializer instantiates the type that
/// the message names in <c>$type</c>, whoever sent it. Thread-safe.
/// </summary>
/// <remarks>
/// Configured as <c>akka.actor.serializers.json</c>. Akka uses JSON for every message type that is not bound to a serializer. An
/// application that sends its own messages between nodes must therefore bind them to a serializer of its own. With
/// <c>akka.actor.serialization-settings.json.allow-stored = on</c>, journals and snapshot stores can still use JSON.
/// </remarks>
[System.ComponentModel.EditorBrowsable(System.ComponentModel.EditorBrowsableState.Never)]
internal sealed class RefusingSerializer : Serializer
{
    /// <summary>The key, in the settings of the JSON serializer, that allows JSON in storage.</summary>
    internal const string AllowStored = "allow-stored";

    // Null unless the running code has said where its bytes come from.
    [ThreadStatic]
    private static bool? _isForWire;

    private readonly NewtonSoftJsonSerializer? _stored;

    /// <summary>Called by Akka.</summary>
    /// <param name="system">The ActorSystem.</param>
    /// <param name="settings">Akka's settings for its JSON serializer.</param>
    public RefusingSerializer(ExtendedActorSystem system, Config settings)
        : base(system)
    {
        if (settings?.GetBoolean(AllowStored, false) == true)
            _stored = new NewtonSoftJsonSerializer(system, settings);
    }

    /// <summary>The identifier of Akka's JSON serializer, so that its messages arrive here.</summary>
    public override int Identifier => 1;

    /// <inheritdoc/>
    public override bool IncludeManifest => false;

    /// <summary>Throws, unless JSON is allowed in storage and the caller may be a store.</summary>
    /// <exception cref="SerializationException">JSON is refused.</exception>
    public override byte[] ToBinary(object obj) => ForCaller()?.ToBinary(obj) ?? throw new SerializationException(
        $"{obj.GetType()} has no serializer of its own, and JSON is switched off. Give it one, with WithJsonSerializer or in "
        + "akka.actor.serialization-bindings.");

    /// <summary>Throws, unless JSON is allowed in storage and the caller may be a store.</summary>
    /// <exception cref="SerializationException">JSON is refused. Akka drops the message.</exception>
    public override object FromBinary(byte[] bytes, Type type) => ForCaller() is { } json
        ? json.FromBinary(bytes, type)
        : throw new SerializationException("A JSON message was refused, because JSON can name any type.");

    /// <summary>Runs code that reads or writes bytes of the wire. JSON is refused there, even outside an actor.</summary>
    internal static T ForWire<T>(Func<T> work) => For(isWire: true, work);

    /// <summary>Runs code that reads bytes of this node's own journal. JSON is allowed there as in a store, even in an actor.</summary>
    internal static T ForStore<T>(Func<T> work) => For(isWire: false, work);

    private static T For<T>(bool isWire, Func<T> work)
    {
        var before = _isForWire;
        _isForWire = isWire;
        try
        {
            return work();
        }
        finally
        {
            _isForWire = before;
        }
    }

    // Stored events have the same serializer id as messages, so only the caller tells them apart. Akka.Remote reads and writes messages
    // inside its actors, and Akka.Delivery joins chunks inside its own. A store works in its actor, in a stream, or in a task.
    // An actor of another system does not count: Akka.TestKit leaves its own as the current one on threads of the pool.
    private NewtonSoftJsonSerializer? ForCaller() =>
        _isForWire ?? (LocalActors.Current is { } actor && actor.System == system && !MayBeStore(actor.Props.Type)) ? null : _stored;

    private static bool MayBeStore(Type? actor) => actor is not null
        && (actor.IsAssignableTo(typeof(WriteJournalBase)) || actor.IsAssignableTo(typeof(SnapshotStore))
            || actor.FullName!.StartsWith("Akka.Persistence.", StringComparison.Ordinal)
            || actor.FullName.StartsWith("Akka.Streams.", StringComparison.Ordinal));
}
