namespace Akka.Consensus.Simulation.Kit;

/// <summary>
/// Restarts a role that has stopped itself, like the shell's BackoffSupervisor. The delay doubles while the role keeps failing.
/// </summary>
internal sealed class Supervisor(RoleHost role)
{
    private const long MinBackoff = 200 * Schedule.Millisecond;
    private const long MaxBackoff = 5 * Schedule.Second;

    private readonly World _world = role.Node.World;
    private long _backoff = MinBackoff;
    private long _startedAt;

    /// <summary>Ends the role's incarnation after a failed write.</summary>
    public void Failed()
    {
        var hasLived = _world.Schedule.Now - _startedAt >= MinBackoff;
        _backoff = hasLived ? MinBackoff : Math.Min(2 * _backoff, MaxBackoff);
        role.Crash();
        StartAfter(_world.Random.Between(_backoff, _backoff * 12 / 10));
    }

    /// <summary>Starts the role after a wait, unless its process ends first.</summary>
    public void StartAfter(long wait)
    {
        var incarnation = role.Incarnation;
        var node = role.Node;
        _world.Schedule.After(wait, () => node.Run(() =>
        {
            if (!node.IsUp || role.Core is not null || role.Incarnation != incarnation)
                return;
            _startedAt = _world.Schedule.Now;
            role.Start();
        }));
    }
}
