using System.Buffers.Binary;

namespace Akka.Consensus.Cli;

/// <summary>The command that a guard runs, and the fencing token for its environment.</summary>
internal sealed record GuardOrder(string Program, IReadOnlyList<string> Arguments, string Token)
{
    public const string TokenVariable = "AKKA_CONSENSUS_TOKEN";

    public static GuardOrder Read(BinaryReader from) =>
        new(from.ReadString(), [.. Enumerable.Range(0, from.ReadInt32()).Select(_ => from.ReadString())], from.ReadString());

    public void Write(BinaryWriter to)
    {
        to.Write(Program);
        to.Write(Arguments.Count);
        foreach (var argument in Arguments)
            to.Write(argument);
        to.Write(Token);
    }
}

/// <summary>The messages of a guard.</summary>
internal enum GuardReport
{
    /// <summary>The command runs. The value is the id of its first process.</summary>
    Started = 1,

    /// <summary>The command could not be started. The value is the system's error.</summary>
    NotStarted,

    /// <summary>The command has ended by itself. The value is its exit code.</summary>
    Ended,

    /// <summary>The guard has ended the command and all its descendants. The value is the exit code.</summary>
    Stopped,
}

/// <summary>Two numbers, written at once, so that a process that is killed or stopped never leaves half a message.</summary>
internal static class NumberPair
{
    private const int Size = 2 * sizeof(long);

    public static void Write(Stream to, long first, long second)
    {
        Span<byte> bytes = stackalloc byte[Size];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, first);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[sizeof(long)..], second);
        to.Write(bytes);
    }

    /// <returns>Null at the end of the stream.</returns>
    public static (long First, long Second)? Read(Stream from)
    {
        Span<byte> bytes = stackalloc byte[Size];
        return from.ReadAtLeast(bytes, Size, throwOnEndOfStream: false) == Size
            ? (BinaryPrimitives.ReadInt64LittleEndian(bytes), BinaryPrimitives.ReadInt64LittleEndian(bytes[sizeof(long)..]))
            : null;
    }
}
