using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Dispatch.SysMsg;
using Akka.Remote.Serialization;
using Akka.Serialization;
using Google.Protobuf;

namespace Akka.Consensus.Serialization;

// Akka.NET's untrusted mode drops PoisonPill, but not Kill and most system messages. These serializers replace Akka's own, under the same
// identifiers and with the same bytes, and screen what they read. All are thread-safe.

/// <summary>Stands for a message that was screened out. Untrusted mode drops it, and no actor acts on it.</summary>
internal sealed class ScreenedOut : IPossiblyHarmful
{
    public static ScreenedOut Instance { get; } = new();
}

/// <summary>
/// Screens out <see cref="Kill"/> and <see cref="PoisonPill"/>, also inside other messages. Refuses a <see cref="Status.Failure"/> whose
/// cause is no exception: Akka would first create an object of whatever type the sender names.
/// </summary>
internal sealed class MiscScreen(ExtendedActorSystem actors) : SerializerWithStringManifest(actors)
{
    // Of Akka.Remote's ContainerFormats.proto: StatusFailure.cause, and ExceptionData.typeName and innerException.
    private const string FailureManifest = "STF";
    private const int Cause = 1;
    private const int TypeName = 1;
    private const int InnerException = 5;

    private readonly MiscMessageSerializer _akkas = new(actors);

    public override int Identifier => 16;

    public override string Manifest(object o) => _akkas.Manifest(o);

    public override byte[] ToBinary(object obj) => _akkas.ToBinary(obj);

    public override object FromBinary(byte[] bytes, string manifest)
    {
        if (manifest == FailureManifest)
            RequireExceptions(new Stack<ByteString>(Field(UnsafeByteOperations.UnsafeWrap(bytes), Cause)));
        return _akkas.FromBinary(bytes, manifest) is var read and not (Kill or PoisonPill) ? read : ScreenedOut.Instance;
    }

    private static void RequireExceptions(Stack<ByteString> causes)
    {
        while (causes.TryPop(out var cause))
        {
            if (Field(cause, TypeName).Any(name => Type.GetType(name.ToStringUtf8())?.IsAssignableTo(typeof(Exception)) == false))
                throw new SerializationException("A failure whose cause is not an exception was refused.");
            foreach (var inner in Field(cause, InnerException))
                causes.Push(inner);
        }
    }

    /// <summary>All values of a field that is a text or a message. A sender may repeat any field.</summary>
    private static IEnumerable<ByteString> Field(ByteString message, int number)
    {
        using var input = message.CreateCodedInput();
        for (var tag = input.ReadTag(); tag != 0; tag = input.ReadTag())
        {
            if (tag == WireFormat.MakeTag(number, WireFormat.WireType.LengthDelimited))
                yield return input.ReadBytes();
            else
                input.SkipLastField();
        }
    }
}

/// <summary>
/// Screens out all system messages but those of remote death watch. With the others, a sender could suspend any actor, or report the death
/// of a local actor that holds a lock.
/// </summary>
internal sealed class SystemMessageScreen(ExtendedActorSystem actors) : Serializer(actors)
{
    private readonly SystemMessageSerializer _akkas = new(actors);

    public override int Identifier => 22;

    public override bool IncludeManifest => _akkas.IncludeManifest;

    public override byte[] ToBinary(object obj) => _akkas.ToBinary(obj);

    public override object FromBinary(byte[] bytes, Type type)
    {
        // The others are not even read: some contain an exception, of a type that the sender chooses.
        if (type != typeof(Watch) && type != typeof(Unwatch) && type != typeof(DeathWatchNotification))
            return ScreenedOut.Instance;
        var read = _akkas.FromBinary(bytes, type);
        return read is Watch { Watcher.IsLocal: false } or Unwatch { Watcher.IsLocal: false }
            or DeathWatchNotification { Actor: IActorRefScope { IsLocal: false } }
            ? read
            : ScreenedOut.Instance;
    }
}

/// <summary>Reads only Protobuf messages. Akka's serializer first creates an object of whatever type the sender names.</summary>
internal sealed class ProtobufScreen(ExtendedActorSystem actors) : Serializer(actors)
{
    private readonly ProtobufSerializer _akkas = new(actors);

    public override int Identifier => 2;

    public override bool IncludeManifest => _akkas.IncludeManifest;

    public override byte[] ToBinary(object obj) => _akkas.ToBinary(obj);

    public override object FromBinary(byte[] bytes, Type type) => typeof(IMessage).IsAssignableFrom(type)
        ? _akkas.FromBinary(bytes, type)
        : throw new SerializationException($"{type} is not a Protobuf message, and was refused.");
}
