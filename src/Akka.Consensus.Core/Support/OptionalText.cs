namespace Akka.Consensus.Core.Support;

/// <summary>The form of a text that may be null, in a <see cref="PackedQueue{TKey, T}"/>.</summary>
internal static class OptionalText
{
    public static void WriteOptional(this BinaryWriter writer, string? text)
    {
        writer.Write(text is not null);
        if (text is not null)
            writer.Write(text);
    }

    public static string? ReadOptional(this BinaryReader reader) => reader.ReadBoolean() ? reader.ReadString() : null;
}
