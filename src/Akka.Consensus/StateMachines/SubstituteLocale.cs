using System.Globalization;

namespace Akka.Consensus;

/// <summary>
/// Stands in for what a host lacks of a <see cref="RecordedLocale"/>, for one instance of a state machine, and notes whether that instance
/// has used it. Thread-safe.
/// </summary>
/// <remarks>
/// A use does not prove a wrong state, and a state machine can depend on the host without one, through a comparer that it has stored.
/// </remarks>
internal sealed class SubstituteLocale
{
    private volatile bool _isUsed;
    private CultureInfo? _culture;

    public bool IsUsed => _isUsed;

    public void NoteUse() => _isUsed = true;

    /// <summary>The invariant culture, which notes each use of a gap. A state machine's locale never changes.</summary>
    public CultureInfo CultureFor(CultureGaps gaps) => _culture ??= new WatchedCulture(this, gaps);

    private sealed class WatchedCulture(SubstituteLocale owner, CultureGaps gaps) : CultureInfo("")
    {
        public override CompareInfo CompareInfo => Use(CultureGaps.SortOrder, InvariantCulture.CompareInfo);

        public override TextInfo TextInfo => Use(CultureGaps.Casing, InvariantCulture.TextInfo);

        public override NumberFormatInfo NumberFormat => Use(CultureGaps.Numbers, InvariantCulture.NumberFormat);

        public override DateTimeFormatInfo DateTimeFormat => Use(CultureGaps.Dates, InvariantCulture.DateTimeFormat);

        public override Calendar Calendar => Use(CultureGaps.Dates, InvariantCulture.Calendar);

        private T Use<T>(CultureGaps part, T invariant)
        {
            if (gaps.HasFlag(part))
                owner.NoteUse();
            return invariant;
        }
    }
}
