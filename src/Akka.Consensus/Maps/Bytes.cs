using Google.Protobuf;

namespace Akka.Consensus.Maps;

/// <summary>Wraps bytes for messages without copying them. Nothing changes them afterwards.</summary>
internal static class Bytes
{
    public static ByteString Wrap(ReadOnlyMemory<byte> bytes) => UnsafeByteOperations.UnsafeWrap(bytes);
}
