using Akka.Actor;
using Akka.Consensus.Threads;
using Akka.Event;

namespace Akka.Consensus;

/// <summary>
/// Limits the rate of log entries about faults that repeat. In each minute, a kind of fault is logged once for a subject, and for a few
/// subjects. Thousands of entities may share a fault, and meet it with each message. Thread-safe.
/// </summary>
/// <param name="log">Gets a notice when there are too many subjects; null for none.</param>
/// <param name="maxSubjects">Bounds the log and the memory for each kind.</param>
internal sealed class LogLimit(ILoggingAdapter? log = null, int maxSubjects = 20) : IExtension
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private readonly Dictionary<string, Kind> _kinds = [];
    private readonly Lock _lock = new();

    public Func<TimeSpan> Clock { get; init; } = () => TimerThread.Now;

    public static LogLimit Of(ActorSystem system) => SystemExtension<LogLimit>.Of(system, s => new(s.ConsensusLog()));

    /// <summary>Whether to log a fault now.</summary>
    /// <param name="kind">One of a fixed set of texts, such as "failed write".</param>
    /// <param name="subject">What has the fault.</param>
    /// <param name="subjects">What the notice calls the subjects.</param>
    public bool TryPass(string kind, string subject, string subjects = "participants") => Pass(kind, subject, subjects) > 0;

    /// <summary>Whether to log a fault now, and how often it has happened since its last entry.</summary>
    public bool TryPass(string kind, out long count) => (count = Pass(kind, subject: "", subjects: "")) > 0;

    /// <returns>How many faults of this kind the entry stands for; 0 if there is to be no entry.</returns>
    private long Pass(string name, string subject, string subjects)
    {
        lock (_lock)
        {
            var now = Clock();
            if (!_kinds.TryGetValue(name, out var kind))
                _kinds.Add(name, kind = new Kind());
            kind.Count++;
            while (kind.Logged.Count > 0 && now - kind.Logged.GetAt(0).Value >= Interval)
                kind.Logged.RemoveAt(0);
            if (kind.Logged.ContainsKey(subject))
                return 0;
            if (kind.Logged.Count < maxSubjects)
            {
                kind.Logged.Add(subject, now);
                (var count, kind.Count) = (kind.Count, 0);
                return count;
            }

            if (now < kind.NextNotice)
                return 0;
            kind.NextNotice = now + Interval;
        }

        log?.Warning("More than {0} {1} have reported a {2}. Further ones are not logged for up to a minute.", maxSubjects, subjects, name);
        return 0;
    }

    private sealed class Kind
    {
        /// <summary>When each subject was logged, the oldest first.</summary>
        public OrderedDictionary<string, TimeSpan> Logged { get; } = [];

        public long Count { get; set; }

        public TimeSpan NextNotice { get; set; } = TimeSpan.MinValue;
    }
}
