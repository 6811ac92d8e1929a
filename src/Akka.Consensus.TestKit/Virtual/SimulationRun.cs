using System.Runtime.ExceptionServices;
using Akka.Consensus.Simulation;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.TestKit.Virtual;

/// <summary>Why a run has failed.</summary>
/// <param name="Kind">The same whenever the same rule is broken, so that shrinking keeps to one failure.</param>
/// <param name="Cause">The exception of the application or the test; null for a rule of the test.</param>
internal sealed record Failure(string Kind, Exception? Cause = null)
{
    /// <summary>Sentences that say what to check.</summary>
    public string Advice { get; init; } = "";
}

/// <summary>One run of a test: its world, its voters, and the loop that lets time pass.</summary>
internal sealed class SimulationRun
{
    /// <summary>An exception leaves its process only after the locks on its way are released.</summary>
    public const long TimeToUnwind = Schedule.Second;

    private const string Stuck = "the test waited for ten simulated minutes, possibly for a process that is paused or down";
    private const string RealClock = "If the code waits on DateTime.UtcNow or a Stopwatch, the real clock is the likely cause: it hardly "
        + "moves during a simulation. Use the process's Time.";

    // Nothing of the library waits this long without a timeout.
    private const long LongestSilence = 10 * 60 * Schedule.Second;
    private const long PollInterval = 100 * Schedule.Millisecond;
    private const int MostJumps = 1_000_000;
    private const double Million = 1e6;

    private readonly List<(string Name, Func<bool> Holds)> _rules = [];
    private readonly List<(string Name, Func<bool> Holds)> _goals = [];
    private readonly List<(Func<bool> Condition, long Until, Action<bool> Ended)> _waits = [];
    private readonly HashSet<Exception> _thrown = [];
    private Life? _test;
    private bool _hasEnded;
    private long _silentFrom;
    private long _lastTimer;

    /// <param name="settings">The group.</param>
    /// <param name="thread">The caller's thread.</param>
    /// <param name="script">The seed, and which of its faults happen.</param>
    /// <param name="drifts">Whether clocks drift as far as the settings allow.</param>
    public SimulationRun(SimulatedSettings settings, SimulationThread thread, Script script, bool drifts)
    {
        (Settings, Thread, Script) = (settings, thread, script);
        var plan = FaultPlan.None with { Drift = drifts ? (long)(settings.Consensus.Client.ClockDrift * Million) : 0 };
        World = new World((ulong)script.Seed, plan, new Trace(isHashed: false)) { Serializes = false };
        Timeline = new Timeline(World.Schedule);
        Idle = new IdleTime(this);
        Random = new Random(script.Seed);
        SimulationThread.Seed(script.Seed);
        Voters = new Voters(World, settings, Timeline, Random);
        (Work, Swallowed) = (new QueuedWork(this), new SwallowedExceptions(this));
    }

    public required CodeUnderTest Code { get; init; }

    public QueuedWork Work { get; }

    public PeriodicTimers PeriodicTimers { get; } = new();

    public SwallowedExceptions Swallowed { get; }

    /// <summary>The context from which each process starts.</summary>
    public ExecutionContext Flow { get; } = ExecutionContext.Capture()!;

    public SimulatedSettings Settings { get; }

    public SimulationThread Thread { get; }

    public Script Script { get; }

    public World World { get; }

    public Timeline Timeline { get; }

    public IdleTime Idle { get; }

    /// <summary>For the library's code. The application has its own, so that it does not shift these numbers.</summary>
    public Random Random { get; }

    public Voters Voters { get; }

    /// <summary>The processes of the application.</summary>
    public List<AppProcess> Processes { get; } = [];

    /// <summary>The test itself. No fault reaches it.</summary>
    public Life Test => _test ??= new AppProcess(this, "test", new Clock(0, 0)).Life;

    /// <summary>Whose code runs now; null between two steps.</summary>
    public Life? Current { get; set; }

    /// <summary>How many locks were lost.</summary>
    public int Losses { get; set; }

    /// <summary>The conditions that must hold in some run, and whether they have in this one.</summary>
    public Dictionary<string, bool> Goals { get; } = [];

    public Failure? Failure { get; private set; }

    public long Now => World.Schedule.Now;

    public void Fail(Failure failure) => Failure ??= failure;

    /// <summary>An exception has left a callback, which would end a real process.</summary>
    public void Fail(Exception thrown)
    {
        Timeline.Add((Current ?? Test).Process.Name, $"throws {thrown.GetType().Name}", isNotable: true);
        Fail(new Failure($"{thrown.GetType().Name} was thrown", thrown));
    }

    /// <summary>A fault has begun or ended.</summary>
    public void NoteFault(string who, string what)
    {
        Timeline.Add(who, what, isNotable: true);
        Idle.ExpectRecovery();
    }

    /// <summary>The test has set a timer of its own.</summary>
    public void ExpectSilence(long duration) => _lastTimer = Math.Max(_lastTimer, Now + duration);

    /// <summary>Whether an exception was thrown before the test ended.</summary>
    public bool Counts(Exception thrown) => !_hasEnded || _thrown.Contains(thrown);

    public void Always(string name, Func<bool> holds) => _rules.Add((name, holds));

    public void Sometimes(string name, Func<bool> holds)
    {
        Goals.TryAdd(name, false);
        _goals.Add((name, holds));
    }

    /// <summary>Completes with true as soon as a condition holds, or with false after a time.</summary>
    public Task<bool> WaitAsync(Func<bool> condition, long within)
    {
        var (caller, ended) = (Current ?? Test, new TaskCompletionSource<bool>());
        _waits.Add((condition, Now + within, isMet => caller.Enqueue(() => ended.SetResult(isMet), delay: 0)));
        World.Schedule.After(within, Check);
        if (caller == Test)
            _silentFrom = Math.Max(_silentFrom, Now + within);
        return ended.Task;
    }

    /// <summary>Waits for a condition, and fails the run if it does not hold in time.</summary>
    public async Task UntilAsync(string name, Func<bool> condition, long within)
    {
        if (!await WaitAsync(condition, within).ConfigureAwait(false))
            Fail(new Failure($"'{name}' has not happened within {Timeline.Seconds(within)}") { Advice = RealClock });
    }

    /// <summary>Lets a time pass, of which at most <paramref name="mostSimulated"/> is not idle.</summary>
    public async Task SkipAsync(long time, long mostSimulated)
    {
        var end = Idle.Now + time;
        var skipped = WaitAsync(() => Idle.Now >= end || Idle.Jumps > MostJumps, mostSimulated);

        // The caller may do more in this step.
        Idle.Expect(0);
        Idle.SkipUntil(end);
        await skipped.ConfigureAwait(false);
        if (Idle.Now < end)
        {
            Fail(new Failure("the processes are too busy to skip that much time")
            {
                Advice = "A run can skip to a million timers, with six hours of other work. Skip less, heal the faults first, or give the "
                    + "jobs and timers longer intervals.",
            });
        }
    }

    /// <summary>Code of the application has run, and may have changed what the test looks at.</summary>
    public void Check()
    {
        if (Current == Test)
            _silentFrom = _waits.Select(wait => wait.Until).Append(Now).Max();
        if (_hasEnded)
            return;
        foreach (var (name, holds) in _rules)
        {
            if (!holds())
                Fail(new Failure($"'{name}' does not hold"));
        }

        foreach (var (name, holds) in _goals)
            Goals[name] = Goals[name] || holds();
        for (var i = 0; i < _waits.Count; i++)
        {
            var (condition, until, ended) = _waits[i];
            if (condition() is var isMet && !isMet && Now < until)
                continue;
            _waits.RemoveAt(i--);
            ended(isMet);
        }
    }

    /// <summary>Runs the test until it ends or fails.</summary>
    /// <exception cref="NotReplayableException">Code has escaped.</exception>
    public void Play(Func<Task> test)
    {
        Task? running = null;
        RunWhile(() => !Voters.AreFounded);
        var begunAt = Now;
        Test.Start(() =>
        {
            begunAt = Now;
            return running = test();
        });
        Poll();
        AppDomain.CurrentDomain.FirstChanceException += Record;
        try
        {
            RunWhile(() => running is not { IsCompletedSuccessfully: true });
        }
        finally
        {
            AppDomain.CurrentDomain.FirstChanceException -= Record;
        }

        if (Failure is null)
            RequireProgress(hasTimePassed: Now > begunAt);
        var end = Now + TimeToUnwind;
        _hasEnded = true;
        RunWhile(() => _thrown.Count > 0 && Now < end);
        PeriodicTimers.Abandon();
        Thread.Stepped();
        if (Failure is null)
            return;
        foreach (var process in Processes)
            process.Life.NoteWaits();
    }

    private void Record(object? sender, FirstChanceExceptionEventArgs thrown)
    {
        if (!Thread.IsCurrent)
            return;
        Swallowed.Record(thrown.Exception);
        if (Current != Test)
            _thrown.Add(thrown.Exception);
    }

    /// <summary>A test that forgets to await would pass, whatever the code under test does.</summary>
    private void RequireProgress(bool hasTimePassed)
    {
        const string Advice = "Time passes only while the test awaits something. Await UntilAsync, AdvanceAsync or RunWithFaultsAsync.";
        var idle = Processes.Find(p => p is { HasRun: false, IsUp: true, IsPaused: false } && p.Programs.Count > 0);
        var hasBegunWork = _waits.Count > 0 || Processes.Exists(process => process.Life.Actors.IsValueCreated);
        if (idle is not null)
            Fail(new Failure($"the test ended before the code of '{idle.Name}' ran") { Advice = Advice });
        else if (hasBegunWork && !hasTimePassed)
            Fail(new Failure("the test ended before any time passed") { Advice = Advice });
    }

    /// <summary>A condition may become true by the clock alone, or by a step of the voters.</summary>
    private void Poll() => World.Schedule.After(PollInterval, () =>
    {
        Check();
        Poll();
    });

    private void RunWhile(Func<bool> goesOn)
    {
        while (Failure is null && goesOn())
        {
            try
            {
                if (!World.Schedule.Step(Math.Max(_silentFrom, _lastTimer) + LongestSilence))
                    Fail(new Failure(Stuck) { Advice = RealClock });
            }
            catch (Exception thrown)
            {
                Fail(thrown);
            }

            Work.Schedule();
            Thread.Stepped();
        }
    }
}
