using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.StateMachines;

/// <summary>
/// Installs a state machine of the application, from this log index on. Every replica refuses commands for one that is not installed,
/// whatever it could run itself.
/// </summary>
/// <param name="Name">Its name. The first installation under a name fixes the kind until it is retired.</param>
/// <param name="Kind">Its kind.</param>
internal sealed record InstallStateMachine(string Name, string Kind) : Command
{
    public override int Size => WireSize.Of(0, Name, Kind);

    public override void AddTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add(10);
        fingerprint.Add(Name);
        fingerprint.Add(Kind);
    }
}

/// <summary>A state machine of this name is installed.</summary>
internal sealed record InstalledStateMachine(string Name) : IWatched
{
    /// <summary>Whether it no longer is, and the name is free.</summary>
    public bool IsForgotten { get; init; }
}

/// <summary>On the leader, installs the state machines that are registered on this node and not yet in the log. Not thread-safe.</summary>
internal sealed class StateMachineInstaller(IReadOnlyList<RegisteredStateMachine> registered) : ILeaderWatch
{
    private readonly HashSet<string> _installed = new(StringComparer.Ordinal);
    private readonly HashSet<string> _proposed = new(StringComparer.Ordinal);

    public void Observe(TimeSpan now, Applied applied)
    {
        if (applied.IsWhole)
            _installed.Clear();
        foreach (var installed in applied.Watched.OfType<InstalledStateMachine>())
        {
            if (installed.IsForgotten)
                _installed.Remove(installed.Name);
            else
                _installed.Add(installed.Name);
        }
    }

    public void Elected(TimeSpan now) => _proposed.Clear();

    public void Propose(TimeSpan now, TimeSpan electionTimeout, Func<Command, bool> propose)
    {
        foreach (var missing in registered.Where(r => !_installed.Contains(r.Name) && !_proposed.Contains(r.Name)))
        {
            if (!propose(new InstallStateMachine(missing.Name, missing.Kind)))
                return;
            _proposed.Add(missing.Name);
        }
    }
}
