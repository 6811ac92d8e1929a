using System.Text;

namespace Akka.Consensus.Core;

/// <summary>
/// Upper bounds for sizes in messages and in the journal, in bytes. They hold for every encoding that prefixes each field with a tag and
/// each text with its length. They are never too low, because limits depend on them: the transport would drop a message beyond its frame
/// size, and every retry of it.
/// </summary>
internal static class WireSize
{
    /// <summary>A number, or a flag, with its tag.</summary>
    public const int Number = 12;

    /// <summary>The overhead of a nested part or of a text.</summary>
    public const int Nesting = 7;

    /// <summary>A text.</summary>
    public static int Of(string? text) => text is null ? 0 : Nesting + Encoding.UTF8.GetByteCount(text);

    /// <summary>A ballot.</summary>
    public static int Of(Ballot ballot) => Nesting + (ballot.Configuration == 0 ? 1 : 2) * Number + Of(ballot.Node.Value);

    /// <summary>A nested part with this many numbers and these texts.</summary>
    public static int Of(int numbers, params ReadOnlySpan<string?> texts)
    {
        var size = Nesting + numbers * Number;
        foreach (var text in texts)
            size += Of(text);
        return size;
    }
}
