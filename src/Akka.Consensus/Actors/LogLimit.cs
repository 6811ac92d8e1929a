using Akka.Actor;
using Akka.Event;

namespace Akka.Consensus.Actors;

/// <summary>
/// Limits a process's log entries about lasting faults. In each minute, a kind of fault is logged once for a subject, and for a few
/// subjects. Thousands of entities may share a fault, and meet it with each message. Thread-safe.
/// </summary>
internal sealed class LogLimit(ILoggingAdapter log) : IExtension
{
    private const int MaxSubjects = 20;

    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private readonly Dictionary<string, HashSet<string>> _logged = [];
    private readonly Lock _lock = new();
    private TimeSpan _since = TimeSpan.MinValue / 2;

    public static LogLimit Of(ActorSystem system) => SystemExtension<LogLimit>.Of(system, s => new(s.ConsensusLog()));

    /// <summary>Whether to log a fault now.</summary>
    public bool TryPass(string kind, string subject)
    {
        lock (_lock)
        {
            if (Clock.Now - _since >= Interval)
            {
                _logged.Clear();
                _since = Clock.Now;
            }

            if (!_logged.TryGetValue(kind, out var subjects))
                _logged.Add(kind, subjects = []);
            if (subjects.Count > MaxSubjects || !subjects.Add(subject))
                return false;
            if (subjects.Count <= MaxSubjects)
                return true;
        }

        log.Warning("More than {0} participants have reported a {1}. Further ones are not logged for up to a minute.", MaxSubjects, kind);
        return false;
    }
}
