using Akka.Consensus.TestKit.Virtual;

namespace Akka.Consensus.TestKit;

/// <summary>
/// A group of voters and the processes of an application, on one thread and in virtual time. The protocols and the clients are the real
/// ones; the network, the disks and the clocks are simulated. Time passes whenever the test awaits something.
/// </summary>
/// <remarks>
/// A test fails in these cases:
/// <list type="bullet">
/// <item>An assertion fails in a process, an actor or a resource, even if it is caught.</item>
/// <item>A process's code throws, and neither a supervisor nor a worker's loop handles the exception.</item>
/// <item>A task fails, and nobody awaits it. A task in a variable must be awaited within 5 s, or 30 s in a run with faults.</item>
/// <item>The test waits ten virtual minutes for anything other than a delay, or ends before its processes have run.</item>
/// </list>
/// <para>The simulation uses private members of .NET's thread pool and timers. On a runtime that lacks them, it refuses the code that needs
/// them.</para>
/// </remarks>
public sealed class ConsensusSimulation
{
    private const int MostNameLength = 64;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan Longest = TimeSpan.FromHours(6);
    private static readonly TimeSpan LongestSkip = TimeSpan.FromDays(3653);

    private readonly SimulationRun _run;
    private readonly Nemesis _nemesis;
    private readonly Dictionary<string, SimulatedProcess> _processes = [];

    internal ConsensusSimulation(SimulationRun run, Nemesis nemesis) => (_run, _nemesis, Random) = (run, nemesis, new(~run.Script.Seed));

    /// <summary>The test's own clock. It does not drift, and no fault stops it.</summary>
    public TimeProvider Time => _run.Test.Time;

    /// <summary>Random numbers that are the same in each run of a seed.</summary>
    public Random Random { get; }

    /// <summary>How many locks and leaderships were lost so far.</summary>
    public int Losses => _run.Losses;

    internal Voters Voters => _run.Voters;

    /// <inheritdoc cref="Run(SimulationOptions, Func{ConsensusSimulation, Task})"/>
    public static void Run(Func<ConsensusSimulation, Task> test) => Run(new SimulationOptions(), test);

    /// <summary>Runs a test once. It begins when the voters have a leader. The only faults are those that the test causes.</summary>
    /// <exception cref="SimulationFailedException">The test or a process threw, or a rule does not hold.</exception>
    /// <exception cref="NotReplayableException">Code used a real timer, real I/O or its own thread, or has blocked.</exception>
    public static void Run(SimulationOptions options, Func<ConsensusSimulation, Task> test) => NewExplorer(options, test).RunOnce();

    /// <inheritdoc cref="Explore(SimulationOptions, Func{ConsensusSimulation, Task})"/>
    public static void Explore(Func<ConsensusSimulation, Task> test) => Explore(new SimulationOptions(), test);

    /// <summary>
    /// Runs a test once for each seed, with other timing, clocks and faults. A failure is reduced to the faults that it needs. The test
    /// must create all of its state anew each time.
    /// </summary>
    /// <exception cref="SimulationFailedException">In one seed, the test or a process threw, or a rule does not hold.</exception>
    /// <exception cref="NotReplayableException">Code has left the simulation, or two runs of a seed differ.</exception>
    public static void Explore(SimulationOptions options, Func<ConsensusSimulation, Task> test) => NewExplorer(options, test).Explore();

    /// <summary>The process with this name, which has 1 to 64 characters. The first call starts it.</summary>
    public SimulatedProcess Process(string name)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        if (!Core.Support.PlainText.IsValid(name, MostNameLength))
            throw new ArgumentException($"The name of a process may have {MostNameLength} characters of valid UTF-16.", nameof(name));
        if (_processes.TryGetValue(name, out var known))
            return known;
        _run.Processes.Add(new AppProcess(_run, name, _run.World.NewClock(name)));
        return _processes[name] = new SimulatedProcess(_run, _run.Processes[^1], _nemesis);
    }

    /// <summary>Something outside the processes, such as a database. The timeline shows its calls under this name.</summary>
    public SimulatedResource Resource(string name) => new(_run, _nemesis, name ?? throw new ArgumentNullException(nameof(name)));

    /// <summary>Lets time pass, at most six hours. For longer times, see <see cref="SkipAsync"/>.</summary>
    public Task AdvanceAsync(TimeSpan time) => _run.WaitAsync(() => false, Microseconds(time));

    /// <summary>
    /// Lets up to ten years pass, and skips the time in which the processes only wait for their timers and schedules. Each timer fires at
    /// its own time. The run fails after a million timers, or six hours that are not idle.
    /// </summary>
    /// <remarks>Skipped time does not count for the group: for sessions, lock delays, <c>MaxHold</c>, and the timeouts of calls.</remarks>
    public Task SkipAsync(TimeSpan time)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(time, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(time, LongestSkip);
        return _run.SkipAsync(time.Ticks / TimeSpan.TicksPerMicrosecond, Microseconds(Longest));
    }

    /// <summary>Lets time pass until a condition holds. The run fails if it does not within the time, two minutes by default.</summary>
    /// <param name="name">What is awaited, for the message.</param>
    /// <param name="condition">Checked whenever a process has done something, and every 100 ms.</param>
    /// <param name="within">The longest wait.</param>
    public Task UntilAsync(string name, Func<bool> condition, TimeSpan? within = null) =>
        _run.UntilAsync(name, condition ?? throw new ArgumentNullException(nameof(condition)), Microseconds(within ?? Patience));

    /// <summary>Adds a rule. It is checked whenever a process or a resource has done something, and fails the run if it is false.</summary>
    public void Always(string name, Func<bool> holds) => _run.Always(name, holds ?? throw new ArgumentNullException(nameof(holds)));

    /// <summary>Requires a condition to be true at some moment of some seed. It shows that the faults reach that case.</summary>
    public void Sometimes(string name, Func<bool> holds) => _run.Sometimes(name, holds ?? throw new ArgumentNullException(nameof(holds)));

    /// <summary>Adds a line to the timeline, in the name of the process that calls.</summary>
    public void Note(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        if (_run.Thread.Admits())
            _run.Timeline.Add((_run.Current ?? _run.Test).Process.Name, text);
    }

    /// <summary>Lets time pass, with the faults of this seed. Some may last beyond it: see <see cref="HealAndAwaitAsync"/>.</summary>
    public Task RunWithFaultsAsync(TimeSpan time)
    {
        _nemesis.Begin(Microseconds(time));
        return AdvanceAsync(time);
    }

    /// <summary>Heals all faults, and then waits as <see cref="UntilAsync"/> does.</summary>
    public Task HealAndAwaitAsync(string name, Func<bool> condition, TimeSpan? within = null)
    {
        Heal();
        return UntilAsync(name, condition, within);
    }

    /// <summary>Crashes the voter that leads. It stays down until <see cref="Heal"/>.</summary>
    /// <exception cref="InvalidOperationException">None leads now.</exception>
    public void CrashLeader() =>
        _nemesis.Crash([_run.Voters.Leader ?? throw new InvalidOperationException(
            "No voter is the leader now. Let a few seconds of simulated time pass first.")]);

    /// <summary>Crashes the leader, and as many other voters as leave no majority. They stay down until <see cref="Heal"/>.</summary>
    public void LoseQuorum() => _nemesis.Crash(_run.Voters.Indispensable);

    /// <summary>Heals all faults: voters and processes that are down start again, pauses end, and all links work.</summary>
    public void Heal() => _nemesis.Heal();

    private static Explorer NewExplorer(SimulationOptions options, Func<ConsensusSimulation, Task> test)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(test);
        return new Explorer(options, test);
    }

    private static long Microseconds(TimeSpan time)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(time, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(time, Longest);
        return VirtualTime.Microseconds(time);
    }
}
