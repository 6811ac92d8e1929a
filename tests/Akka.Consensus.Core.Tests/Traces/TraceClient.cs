using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Simulation.Log;

namespace Akka.Consensus.Core.Tests.Traces;

/// <summary>A client application that prints the outcomes that it receives.</summary>
internal sealed class TraceClient
{
    private readonly TraceReport _report;
    private readonly Dictionary<long, string> _names = [];
    private SessionId? _session;
    private long _last;

    public TraceClient(TraceWorld world, ClientProcess process)
    {
        (_report, World, Process) = (world.Report, world, process);
        process.OnTold = Tell;
    }

    public ClientProcess Process { get; }

    /// <summary>The application's view of its session and locks.</summary>
    public string State
    {
        get
        {
            if (Process.Session is not { } session)
                return "has no session";
            var held = Process.Holds.Select(h => $", holds {_names[h.Operation]} (token {h.Parts[0].Token})");
            return $"has session s{session} until {TraceReport.Seconds(Process.Deadline!.Value - Process.Now + _report.Now)}"
                + string.Concat(held);
        }
    }

    private TraceWorld World { get; }

    public void Acquire(string name, bool waits)
    {
        _names.Add(++_last, name);
        World.Act(Process, () => Process.Acquire(_last, name, waits, timeout: null));
    }

    public void Release(string name)
    {
        var hold = Process.Holds.FirstOrDefault(h => _names[h.Operation] == name)
            ?? throw new TraceException($"{Process.Name} does not hold {name}");
        World.Act(Process, () => Process.Release(hold.Operation));
    }

    public void Cancel(string name)
    {
        var operation = Process.Open.Keys.Except(Process.Holds.Select(h => h.Operation)).FirstOrDefault(o => _names[o] == name);
        if (operation == 0)
            throw new TraceException($"{Process.Name} does not wait for {name}");
        World.Act(Process, () => Process.Cancel(operation));
    }

    /// <summary>Queries the holder of a lock with a linearizable read.</summary>
    public void Read(string name) =>
        World.Act(Process, () => Process.Ask(new LockQuery(Process.Id, ++_last, name, "", IsLinearizable: true)));

    public void Close() => World.Act(Process, Process.Close);

    /// <summary>Sends a release that bypasses the client core, as a broken or hostile client might.</summary>
    public void Forge(string name, FencingToken token) => World.Act(Process, () => Process.Forge(name, default, token));

    /// <summary>Prints the session state if it has changed.</summary>
    public void PrintSession()
    {
        if (Process.Session == _session)
            return;
        _report.Note(Process.Name, Process.Session is { } session ? $"has session s{session}" : $"has lost session s{_session}");
        _session = Process.Session;
    }

    private void Tell(IOutcome outcome)
    {
        var what = outcome switch
        {
            Acquired acquired => $"holds {_names[acquired.Operation]}, token {acquired.Token}",
            AcquireQueued => null, // the trace already shows the Queued answer
            NotAcquired refused => End(refused.Operation, "does not get", $": {refused.Reason}"),
            ReleaseConfirmed back => End(back.Operation, "has given back"),
            Lost lost => End(lost.Operation, "has lost"),
            Answered { Answer: LockQueryAnswer answer } => $"reads: {TraceText.Of(answer.Locks)}",
            NotAsked => "asks too much at a time to read",
            Unanswered => "gets no answer to what it reads",
            Closed => "is closed",
            _ => throw new TraceException($"a trace has no words for {outcome.GetType().Name} yet"),
        };
        if (what is not null)
            _report.Note(Process.Name, what);
    }

    /// <summary>Describes the outcome of an acquire; null if it was already reported, as for a cancelled one.</summary>
    private string? End(long operation, string what, string why = "") =>
        _names.Remove(operation, out var name) ? $"{what} {name}{why}" : null;
}
