using Akka.Consensus.Core.Seats;

namespace Akka.Consensus.Core.Tests.Seats;

/// <summary>
/// Runs the key rings of several processes on one table, in virtual time. Processes start, crash, pause and lose the database, and the
/// database is away, is emptied, or answers from a standby. The table begins with the entries of another environment.
/// </summary>
internal sealed class KeyRingRun(int seed, Func<string, long, bool, KeyRing> create)
{
    public static readonly SeatSettings Settings = new(TimeSpan.FromSeconds(30), 0.01);

    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan FaultyTime = TimeSpan.FromMinutes(10);

    private readonly Random _random = new(seed);
    private readonly SortedDictionary<long, byte[]> _rows = [];
    private readonly List<Process> _running = [];
    private readonly List<Process> _all = [];
    private List<Row> _standby = [];
    private TimeSpan _now;
    private TimeSpan _awayUntil;

    private bool IsFaulty => _now < FaultyTime;

    /// <returns>The first violation; null if there is none.</returns>
    public string? Run()
    {
        Refresh(Start());
        _standby = List();
        for (var i = 0; i < 3; i++)
            Refresh(Start());
        _running.Clear();
        for (_now = Step; _now < FaultyTime + 4 * Settings.KeyLifetime; _now += Step)
        {
            if (IsFaulty)
                Disturb();
            foreach (var process in _running.Where(each => each.PausedUntil <= _now && each.Ring.DueAt <= _now))
                Refresh(process);
            if (_running.Select(Check).FirstOrDefault(violation => violation is not null) is { } found)
                return $"{found}, at {_now}";
        }

        var nodes = _running.FindAll(process => !process.IsClient);
        return !nodes.TrueForAll(node => _running.TrueForAll(other => node.Ring.Trusts(other.Key) && other.Ring.Trusts(node.Key)))
            ? "two running processes do not trust each other"
            : nodes.Count > 0 && _rows.Count != _running.Count ? "entries are left over" : null;
    }

    private Process Start()
    {
        var (key, isClient) = ($"key-{_all.Count}", _random.Next(3) == 0);
        var process = new Process(key, create(key, _random.NextInt64(), isClient), isClient, _now);
        _running.Add(process);
        _all.Add(process);
        return process;
    }

    private void Disturb()
    {
        var someone = _running.Count > 0 ? _running[_random.Next(_running.Count)] : null;
        var until = _now + _random.NextDouble() * 3 * Settings.KeyLifetime;
        switch (_random.Next(1500))
        {
            case < 15 when _running.Count < 6:
                Start();
                break;
            case 15 or 16 or 17 or 18 when someone is not null:
                _running.Remove(someone);
                break;
            case 19 when someone is not null:
                (someone.PausedUntil, someone.IsReliable) = (until, false);
                break;
            case 20 when someone is not null:
                (someone.CutOffUntil, someone.IsReliable) = (until, false);
                break;
            case 21:
                _awayUntil = until;
                break;
            case 22:
                _rows.Clear();
                break;
            case < 60 when someone is not null:
                someone.Ring.Judge("stranger", _now);
                break;
        }
    }

    private void Refresh(Process process)
    {
        var isAway = IsFaulty && (_now < _awayUntil || _now < process.CutOffUntil);
        foreach (var statement in process.Ring.Refresh())
        {
            (statement.SentAt, statement.AnsweredAt) = (_now, _now);
            if (isAway)
                statement.Failure = "The database is away.";
            else if (statement is RenewKey renew)
                Renew(process, renew);
            else
                ((DeleteKeys)statement).Numbers.ToList().ForEach(number => _rows.Remove(number));
        }
    }

    private void Renew(Process process, RenewKey renew)
    {
        foreach (var earlier in _rows.Keys.Where(number => number >= renew.First && number < renew.Entry.Number).ToList())
            _rows.Remove(earlier);
        (_rows[renew.Entry.Number], process.WroteAt) = (renew.Entry.Content, _now);
        var fault = IsFaulty ? _random.Next(12) : -1;
        renew.Failure = fault == 0 ? "The response is lost." : null;
        renew.Rows = (fault == 1 ? _standby : List()).FindAll(row => row.Number <= renew.LastListed || row.Number == renew.Entry.Number);
        if (fault is not (0 or 1))
            process.Reads.Add(_now);
    }

    private List<Row> List() => [.. _rows.Select(row => new Row(KeyRing.Stream, row.Key, row.Value))];

    private string? Check(Process process)
    {
        foreach (var other in _all.Where(other => other != process))
        {
            var isTrusted = process.Ring.Trusts(other.Key);
            if (isTrusted && !(other.WroteAt >= process.StartedAt))
                return "a key is trusted that was not written during the life of the process";
            if (isTrusted && ConnectedTime(process, other.WroteAt!.Value) > Settings.KeyLifetime + 2 * Settings.KeyRenewInterval)
                return "a key is trusted after its lifetime";
            if (!isTrusted && process.Trusted.Remove(other) && other.IsReliable && _running.Contains(other))
                return "the key of a running process has ended";
            if (isTrusted && !(process.IsClient && other.IsClient))
                process.Trusted.Add(other);
        }

        return null;
    }

    /// <summary>The time since a moment in which a process has read the table at least once in each interval.</summary>
    private static TimeSpan ConnectedTime(Process process, TimeSpan since)
    {
        var total = TimeSpan.Zero;
        for (var i = process.Reads.Count - 1; i > 0 && process.Reads[i - 1] > since; i--)
            total += TimeSpan.FromTicks(Math.Min((process.Reads[i] - process.Reads[i - 1]).Ticks, Settings.KeyRenewInterval.Ticks));
        return total;
    }

    private sealed class Process(string key, KeyRing ring, bool isClient, TimeSpan startedAt)
    {
        public string Key => key;

        public KeyRing Ring => ring;

        public bool IsClient => isClient;

        public TimeSpan StartedAt => startedAt;

        public TimeSpan? WroteAt { get; set; }

        public TimeSpan PausedUntil { get; set; }

        public TimeSpan CutOffUntil { get; set; }

        /// <summary>Whether it has lacked the database only while all others did.</summary>
        public bool IsReliable { get; set; } = true;

        public List<TimeSpan> Reads { get; } = [];

        public HashSet<Process> Trusted { get; } = [];
    }
}
