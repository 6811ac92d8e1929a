using Akka.Consensus.Core.Locks;
using Akka.Consensus.Locks;
using Akka.Consensus.Locks.Session;

namespace Akka.Consensus.TestKit.Virtual;

/// <summary>Tells the timeline what becomes of the acquires of one life of a process.</summary>
internal sealed class LockStory(SimulationRun run, string who)
{
    private readonly List<(AcquireCall Call, long Since)> _waiting = [];
    private readonly List<LockHandle> _held = [];

    /// <summary>Whether the process has a lock that it has neither released nor found lost.</summary>
    public bool HoldsAny => _held.Count > 0;

    public void Follow(AcquireCall acquire)
    {
        var waiting = (acquire, run.Now);
        _waiting.Add(waiting);
        acquire.Result.Task.ContinueWith(ended =>
        {
            _waiting.Remove(waiting);
            if (ended is { IsCompletedSuccessfully: true, Result.Handle: { } handle })
                Follow(handle, acquire.Request);
        }, CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
    }

    public void NoteWaits()
    {
        foreach (var (call, since) in _waiting)
        {
            var holding = HoldsAny ? $", and holds {string.Join(", ", _held.Select(NameOf))}" : "";
            run.Timeline.Add(who, $"has waited {Timeline.Seconds(run.Now - since)} for '{call.Request.Name}'{holding}");
        }
    }

    private static string NameOf(LockHandle handle) => $"'{string.Join("', '", handle.Tokens.Keys)}'";

    private static string ModeOf(LockDemand demand) =>
        demand.Mode == LockMode.Permits ? $"{demand.Count} of {demand.Permits} permits" : demand.Mode.ToString().ToLowerInvariant();

    private void Follow(LockHandle handle, Acquire request)
    {
        _held.Add(handle);
        run.Timeline.Add(who,
            $"gets {NameOf(handle)} with token {handle.Token.Value} ({string.Join("; ", request.Demands.Select(ModeOf))})");
        handle.Changed += () =>
        {
            if (!run.Thread.Admits() || handle.State is not ((LockState.Lost or LockState.Released) and var end) || !_held.Remove(handle))
                return;
            run.Losses += end == LockState.Lost ? 1 : 0;
            run.Timeline.Add(who, $"{(end == LockState.Lost ? "has lost" : "releases")} {NameOf(handle)}", end == LockState.Lost);
        };
    }
}
