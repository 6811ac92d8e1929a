namespace Akka.Consensus.Simulation.Kit;

/// <summary>
/// A process with its own clock, at an endpoint of the network. It can be paused (SIGSTOP). Inputs that arrive meanwhile are queued, and
/// processed in order when it resumes.
/// </summary>
/// <param name="world">The world that contains the process.</param>
/// <param name="number">Its endpoint: nodes count from 0, clients from <see cref="World.FirstClient"/>.</param>
/// <param name="name">Its name.</param>
/// <param name="clock">Its clock.</param>
internal abstract class Process(World world, int number, string name, Clock clock)
{
    private readonly Queue<Action> _backlog = new();

    public World World => world;

    public int Number => number;

    public string Name => name;

    /// <summary>The time on its monotonic clock.</summary>
    public TimeSpan Now => clock.At(world.Schedule.Now);

    public abstract bool IsUp { get; }

    public bool IsPaused { get; private set; }

    public Clock Clock => clock;

    public void Pause() => IsPaused = true;

    public void Resume()
    {
        IsPaused = false;
        while (!IsPaused && _backlog.TryDequeue(out var action))
            action();
    }

    /// <summary>Runs something in the process: now, after the pause, or never if it dies first.</summary>
    public void Run(Action action)
    {
        if (IsPaused)
            _backlog.Enqueue(action);
        else
            action();
    }

    /// <summary>A timer tick: the process does the work that is due.</summary>
    public abstract void TakeTurn();

    /// <summary>The process ends.</summary>
    /// <returns>The number of unwritten events that were lost.</returns>
    public abstract int Crash();

    protected void Forget()
    {
        IsPaused = false;
        _backlog.Clear();
    }
}
