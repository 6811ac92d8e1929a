using System.Globalization;

namespace Akka.Consensus.TestKit.Virtual;

/// <summary>Determines a run: a seed, and which of the faults that it draws happen.</summary>
/// <param name="Seed">The seed.</param>
/// <param name="Kept">The numbers of the faults that happen; null for all.</param>
internal sealed record Script(int Seed, IReadOnlyList<int>? Kept = null)
{
    /// <summary>Reads what <see cref="ToString"/> has written.</summary>
    /// <exception cref="ArgumentException">It is something else.</exception>
    public static Script Parse(string replay)
    {
        var parts = replay.Split(':', 2);
        return new Script(Number(parts[0]),
            parts is [_, var kept] ? [.. kept.Split(',', StringSplitOptions.RemoveEmptyEntries).Select(Number)] : null);

        int Number(string text) => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw new ArgumentException(
                $"'{replay}' is neither a seed nor the replay string of a failure, such as 17:2,5.", nameof(replay));
    }

    public override string ToString() => Kept is null ? $"{Seed}" : $"{Seed}:{string.Join(',', Kept)}";
}
