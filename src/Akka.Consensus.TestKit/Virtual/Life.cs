using Akka.Actor;
using Akka.Consensus.Core;

namespace Akka.Consensus.TestKit.Virtual;

/// <summary>One life of a process, from its start to its crash. All its code runs through <see cref="Enqueue"/>.</summary>
/// <remarks>
/// The application's code runs with this life's SynchronizationContext, so a plain await comes back here. Timers and the library run
/// without one, so the library's awaits continue inline. Whatever goes to the thread pool comes back through <see cref="QueuedWork"/>.
/// </remarks>
internal sealed class Life : ClientRuntime
{
    // Time must pass in a loop that only yields.
    private const long StepTime = 10;

    private static readonly AsyncLocal<Life> Owner = new();

    private readonly SimulationRun _run;
    private readonly SynchronizationContext _context;

    // A task that the process would have awaited, had it not crashed, must not look abandoned.
    private readonly List<Action> _dropped = [];
    private readonly ExecutionContext _flow;
    private Clients? _clients;

    public Life(SimulationRun run, AppProcess process)
    {
        (_run, Process, _context) = (run, process, new Context(this));
        Time = new VirtualTime(run, this);
        Actors = new Lazy<ActorSystem>(() => Within(_flow!, () => With(null, () => SimulatedActors.Start(run, this))));
        _flow = Within(run.Flow, () =>
        {
            Owner.Value = this;
            return ExecutionContext.Capture()!;
        });
    }

    /// <summary>The life in which the running async method has begun.</summary>
    public static Life? Flowing => Owner.Value;

    public SimulationRun Run => _run;

    public Lazy<ActorSystem> Actors { get; }

    /// <summary>The container of its host, from which actors get their dependencies; null without a host.</summary>
    public IServiceProvider? Services { get; set; }

    public AppProcess Process { get; }

    /// <summary>Whether it has crashed. None of its code runs any more, not even a finally block.</summary>
    public bool IsOver { get; set; }

    /// <summary>Cancelled when the process is asked to stop.</summary>
    public CancellationTokenSource Stopping { get; } = new();

    /// <summary>How many of its programs have not ended.</summary>
    public int Running { get; private set; }

    public Clients Clients => _clients ??= new Clients(_run, this);

    public override TimeSpan Now => Process.Now;

    /// <summary>The monotonic clock of the application, which includes skipped time.</summary>
    public TimeSpan Elapsed => Process.Clock.At(_run.Idle.Now);

    public override TimeProvider Time { get; }

    public override TaskCreationOptions Completion => TaskCreationOptions.None;

    public override Random Random => _run.Random;

    /// <summary>The life in which a context was captured.</summary>
    public static Life? Of(ExecutionContext? flow) => flow is null ? null : Within(flow, () => Flowing);

    /// <summary>Runs an action in this life: after a delay in microseconds, after any pause, or never.</summary>
    public void Enqueue(Action action, long delay = StepTime, bool isApplication = false)
    {
        if (!_run.Thread.Admits())
            return;
        _run.Idle.Expect(delay);
        StepAfter(delay, action, isApplication);
    }

    /// <summary>Like <see cref="SetDeadline"/>, but skipped time counts too.</summary>
    public void SetTimer(TimeSpan delay, Action action, Func<bool> isCancelled)
    {
        if (_run.Thread.Admits())
            SetDeadline(delay, _run.Idle.Add(Process.Clock.Real(delay.Ticks / TimeSpan.TicksPerMicrosecond), this, action, isCancelled),
                isCancelled);
    }

    /// <summary>Starts a program. Its exception fails the run.</summary>
    public void Start(Func<Task> program)
    {
        Running++;
        _run.Idle.ExpectRecovery();
        Enqueue(() => WhenEnded(Call(program), ended =>
        {
            Running--;
            try
            {
                ended.GetAwaiter().GetResult();
            }
            catch (OperationCanceledException) when (Stopping.IsCancellationRequested)
            {
                // It has stopped, as it was asked to.
            }
            catch (Exception thrown) when (!_run.Counts(thrown))
            {
                // It may have used what the test has disposed of at its end.
            }
            catch (Exception thrown)
            {
                _run.Fail(new Failure($"{(this == _run.Test ? "the test" : "a process")} threw {thrown.GetType().Name}", thrown));
                _run.Timeline.Add(Process.Name, $"throws {thrown.GetType().Name}", isNotable: true);
            }
        }));
    }

    /// <summary>Adds to the timeline what it still holds and waits for.</summary>
    public void NoteWaits() => (IsOver ? null : _clients)?.Story.NoteWaits();

    public override (ClientId Name, ClientSecret Secret) NewName()
    {
        var secret = new ClientSecret((ulong)Random.NextInt64(), (ulong)Random.NextInt64());
        return (ClientId.Of(Process.Name, secret), secret);
    }

    public override void SetDeadline(TimeSpan delay, Action action, Func<bool> isCancelled)
    {
        var wait = Process.Clock.Real(VirtualTime.Microseconds(delay));
        if (this == _run.Test)
            _run.ExpectSilence(wait);
        if (_run.Thread.Admits())
            StepAfter(wait, Fire, isApplication: false);

        void Fire()
        {
            if (!isCancelled())
                action();
        }
    }

    public override void RunCallbacks(Action action) => Enqueue(action);

    public override void RunAfterCallers(Action action) => Enqueue(action);

    public override void Complete(TaskCompletionSource source) => Enqueue(() => source.TrySetResult());

    public override CancellationTokenRegistration OnCancel(Action action, CancellationToken token) => token.Register(() => Enqueue(action));

    public override Task WaitAsync(Task task, CancellationToken token)
    {
        if (task.IsCompleted)
            return task;

        // Also without a token: .NET continues only one await of a task on the thread that completes it.
        var first = new TaskCompletionSource();
        var registration = OnCancel(() => first.TrySetCanceled(token), token);
        WhenEnded(task, ended =>
        {
            registration.Dispose();
            first.TrySetFromTask(ended);
        });
        return first.Task;
    }

    public override Task DelayAsync(TimeSpan delay, CancellationToken token) =>
        WaitAsync(Task.Delay(delay, Time, CancellationToken.None), token);

    public override Task CallAsync(Func<Task> work)
    {
        var result = new TaskCompletionSource();
        WhenEnded(Call(work), ended => result.SetFromTask(ended));
        return result.Task;
    }

    private static T Within<T>(ExecutionContext flow, Func<T> call)
    {
        T result = default!;
        ExecutionContext.Run(flow, _ => result = call(), state: null);
        return result;
    }

    private static T With<T>(SynchronizationContext? context, Func<T> call)
    {
        var outer = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(context);
        try
        {
            return call();
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(outer);
        }
    }

    private Task Call(Func<Task> work)
    {
        try
        {
            return With(_context, work);
        }
        catch (Exception thrown)
        {
            return Task.FromException(thrown);
        }
    }

    /// <summary>An await with this context never goes to the thread pool, whoever completes the task.</summary>
    private void WhenEnded(Task task, Action<Task> then) => With(_context, () =>
    {
        task.GetAwaiter().UnsafeOnCompleted(() => Enqueue(() => then(task)));
        return task;
    });

    private void StepAfter(long delay, Action action, bool isApplication) =>
        _run.World.Schedule.After(delay, () => Process.Run(() => Step(action, isApplication)));

    private void Step(Action action, bool isApplication)
    {
        if (IsOver)
        {
            _dropped.Add(action);
            return;
        }

        (_run.Current, Process.HasRun) = (this, true);
        ExecutionContext.Run(_flow, _ =>
        {
            SynchronizationContext.SetSynchronizationContext(isApplication ? _context : null);
            action();
        }, state: null);
        _run.Work.Schedule();
        _run.Check();
        _run.Current = null;
    }

    private sealed class Context(Life life) : SynchronizationContext
    {
        public override void Post(SendOrPostCallback d, object? state) => life.Enqueue(() => d(state), isApplication: true);

        public override SynchronizationContext CreateCopy() => this;
    }
}
