using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using Akka.Consensus.Core;

namespace Akka.Consensus.Locks;

/// <summary>
/// What a process has seen of a group, or of a replicated map, for another process that must not see less: see
/// <see cref="Consistency.Causal"/>. Send it, as text, with the message after which the other process reads. It is valid there only. The
/// default value stands for nothing seen.
/// </summary>
public readonly record struct CausalToken
{
    private const string Prefix = "seen-";

    internal CausalToken(LogIndex index) => Index = index;

    /// <summary>The highest log index that an answer to the process included.</summary>
    internal LogIndex Index { get; }

    /// <summary>Returns a token that covers both tokens, for a process that has received tokens from several others.</summary>
    public static CausalToken Max(CausalToken left, CausalToken right) => new(LogIndex.Max(left.Index, right.Index));

    /// <summary>Reads the text form.</summary>
    /// <exception cref="FormatException">The text is not exactly what <see cref="ToString"/> returns for some token.</exception>
    public static CausalToken Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        return TryParse(text, out var token) ? token : throw new FormatException(
            $"'{text}' is not a causal token. A token looks like '{Prefix}42'.");
    }

    /// <summary>Reads the text form. Returns false if the text is not exactly what <see cref="ToString"/> returns for some token.</summary>
    public static bool TryParse([NotNullWhen(true)] string? text, out CausalToken token)
    {
        token = default;
        if (text is null || !text.StartsWith(Prefix, StringComparison.Ordinal)
            || !long.TryParse(text.AsSpan(Prefix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out var index)
            || !Command.IsInRange(index))
            return false;
        var read = new CausalToken(new LogIndex(index));
        if (read.ToString() != text)
            return false;
        token = read;
        return true;
    }

    /// <summary>The text form: at most 24 letters, digits and hyphens.</summary>
    public override string ToString() => $"{Prefix}{Index}";
}
