using System.Diagnostics;
using System.Text.RegularExpressions;

namespace Shop.Launcher;

/// <summary>Reports where <see cref="Tickets"/> runs, from the lines that it logs. Thread-safe.</summary>
internal sealed partial class SingletonReport
{
    private readonly Lock _gate = new();
    private readonly Stopwatch _outage = new();
    private string? _host;

    public void Read(string replica, string line)
    {
        if (Activity().Match(line) is not { Success: true, Groups: var groups })
            return;
        lock (_gate)
        {
            if (groups["change"].Value == "started")
            {
                string place = _host is null || _host == replica ? $"runs on {replica}" : $"has moved to {replica}";
                string delay = _outage.IsRunning ? $" after {_outage.Elapsed.TotalSeconds:F1} s" : "";
                Console.WriteLine($"The singleton {place}{delay}, with fencing token {groups["token"]}.");
                _host = replica;
                _outage.Reset();
            }
            else
            {
                Console.WriteLine($"The singleton has stopped on {replica}.");
                Exited(replica);
            }
        }
    }

    public void Exited(string replica)
    {
        lock (_gate)
        {
            if (replica == _host)
                _outage.Start();
        }
    }

    [GeneratedRegex(@" tickets (?<change>started|stopped) with token (?<token>\d+)")]
    private static partial Regex Activity();
}
