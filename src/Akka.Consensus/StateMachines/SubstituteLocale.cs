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
    public CultureInfo CultureFor(CultureGap gap) => _culture ??= new WatchedCulture(this, gap);

    private sealed class WatchedCulture(SubstituteLocale owner, CultureGap gap) : CultureInfo("")
    {
        public override CompareInfo CompareInfo
        {
            get
            {
                owner.NoteUse();
                return InvariantCulture.CompareInfo;
            }
        }

        public override TextInfo TextInfo => Data(InvariantCulture.TextInfo);

        public override NumberFormatInfo NumberFormat => Data(InvariantCulture.NumberFormat);

        public override DateTimeFormatInfo DateTimeFormat => Data(InvariantCulture.DateTimeFormat);

        public override Calendar Calendar => Data(InvariantCulture.Calendar);

        private T Data<T>(T invariant)
        {
            if (gap == CultureGap.Everything)
                owner.NoteUse();
            return invariant;
        }
    }
}
