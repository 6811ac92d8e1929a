using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Core.Partitions;

/// <summary>Decides in which lines one replica goes to the end, so that the workers are spread evenly. Not thread-safe.</summary>
/// <remarks>
/// A move takes two rounds. First the standbys ahead of the receiver step back, which interrupts nothing. Then the holder does. Only the
/// order of a line changes, so an outdated view or a replica that does not take part can cause neither a second owner nor none.
/// <para>Only lines with the same replicas are compared. All of those replicas see all of these lines, so they agree on the result.</para>
/// </remarks>
/// <typeparam name="TWorker">Identifies a worker of this process.</typeparam>
internal class BalancePlan<TWorker>
    where TWorker : notnull
{
    // A replica that starts or stops changes its lines one by one. Their states in between show imbalances that do not exist.
    private static readonly TimeSpan Quiet = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(15);

    // A worker comes back if it throws on the receiver. It must not be interrupted again and again for that replica.
    private static readonly TimeSpan FirstPause = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan LongestPause = TimeSpan.FromDays(1);
    private const int PauseFactor = 4;

    private readonly Dictionary<TWorker, Line?> _lines = [];
    private readonly Dictionary<TWorker, Handover> _handovers = [];
    private readonly HashSet<TWorker> _outdated = [];
    private TimeSpan? _firstChange;
    private TimeSpan _lastChange;
    private TimeSpan? _retryAt;

    /// <summary>When <see cref="Advance"/> must be called; null for never.</summary>
    public TimeSpan? WakeAt => _firstChange is not { } first ? _retryAt
        : _outdated.Count == 0 && _lastChange + Quiet < first + LongestWait ? _lastChange + Quiet
        : first + LongestWait;

    /// <summary>A worker's line is new or has changed, and is being read.</summary>
    public void Changed(TimeSpan now, TWorker worker)
    {
        _outdated.Add(worker);
        NoteChange(now);
    }

    /// <summary>Takes a worker's line; null if it must stay as it is.</summary>
    public void See(TimeSpan now, TWorker worker, Line? line)
    {
        _outdated.Remove(worker);
        _lines[worker] = line;
        NoteChange(now);
    }

    public void Remove(TimeSpan now, TWorker worker)
    {
        _outdated.Remove(worker);
        _lines.Remove(worker);
        _handovers.Remove(worker);
        NoteChange(now);
    }

    /// <summary>Returns the workers in whose lines this replica steps back now, and whether it gives something up by that.</summary>
    public virtual List<(TWorker Worker, bool IsHolder)> Advance(TimeSpan now, SessionId? own)
    {
        List<(TWorker, bool)> steps = [];
        if (WakeAt is not { } due || now < due)
            return steps;
        (_firstChange, _retryAt) = (null, null);
        if (own is not { } session)
            return steps;
        var movable = _lines.Where(one => one.Value is { IsMovable: true } line && line.Sessions.Contains(session));
        foreach (var alike in movable.GroupBy(one => one.Value!.Members, one => (Worker: one.Key, Line: one.Value!)))
        {
            var spread = new EvenSpread([.. alike.Select(one => one.Line)]);
            foreach (var (worker, line) in alike.Where(one => !_outdated.Contains(one.Worker)))
            {
                var wanted = spread.HoldersOf(line);
                if (IsInTheWay(session, line, wanted))
                    steps.Add((worker, false));
                else if (MustHandOver(session, line, wanted) && TryHandOver(now, worker, line))
                    steps.Add((worker, true));
            }
        }

        return steps;
    }

    /// <summary>Whether the replica is a standby ahead of one that should become a holder.</summary>
    private static bool IsInTheWay(SessionId own, Line line, IReadOnlySet<SessionId> wanted)
    {
        var standbys = line.Sessions.Skip(line.Holders);
        return standbys.Any(wanted.Contains) && standbys.TakeWhile(standby => !wanted.Contains(standby)).Contains(own);
    }

    /// <summary>One holder of a line steps back in a round, and only when the next replica is one that should take over.</summary>
    private static bool MustHandOver(SessionId own, Line line, IReadOnlySet<SessionId> wanted) =>
        wanted.Contains(line.Sessions[line.Holders]) && line.Sessions.First(holder => !wanted.Contains(holder)) == own;

    private bool TryHandOver(TimeSpan now, TWorker worker, Line line)
    {
        var pause = FirstPause;
        if (_handovers.TryGetValue(worker, out var last) && last.Members == line.Members && now < last.At + last.Pause + LongestPause)
        {
            var end = last.At + last.Pause;
            if (now < end)
            {
                _retryAt = _retryAt < end ? _retryAt : end;
                return false;
            }

            pause = last.Pause * PauseFactor < LongestPause ? last.Pause * PauseFactor : LongestPause;
        }

        _handovers[worker] = new Handover(line.Members, now, pause);
        return true;
    }

    private void NoteChange(TimeSpan now) => (_firstChange, _lastChange) = (_firstChange ?? now, now);

    /// <summary>The last time that this replica gave a worker away, and how long it will not do so again among the same replicas.</summary>
    private readonly record struct Handover(string Members, TimeSpan At, TimeSpan Pause);
}
