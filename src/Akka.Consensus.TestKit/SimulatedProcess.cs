using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Consensus.Locks;
using Akka.Consensus.Locks.Session;
using Akka.Consensus.Replication;
using Akka.Consensus.TestKit.Virtual;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Consensus.TestKit;

/// <summary>
/// A process of the application in a <see cref="ConsensusSimulation"/>, with a session and a clock of its own. After a restart, its
/// properties return new objects; the old ones never answer again.
/// </summary>
public sealed class SimulatedProcess
{
    private readonly SimulationRun _run;
    private readonly AppProcess _process;
    private readonly Nemesis _nemesis;

    internal SimulatedProcess(SimulationRun run, AppProcess process, Nemesis nemesis) =>
        (_run, _process, _nemesis, process.Facade) = (run, process, nemesis, this);

    /// <summary>Its name.</summary>
    public string Name => _process.Name;

    /// <summary>Its locks and elections. The <see cref="IReplicatedLocks.Broker"/> runs in <see cref="System"/>.</summary>
    public IReplicatedLocks Locks => Life.Clients.Locks;

    /// <summary>
    /// Its local ActorSystem, started on first use. Actors run in virtual time, in an order that the seed decides. A pause stops them, and
    /// a crash ends them without <c>PostStop</c>. <see cref="ReplicatedLocks.Get(ActorSystem)"/> returns this process's locks.
    /// </summary>
    /// <remarks>Each message is one step, on any dispatcher. A supervisor's <c>withinTimeRange</c> uses virtual time too.</remarks>
    public ActorSystem System => Life.Actors.Value;

    /// <summary>Its registers.</summary>
    public IConsensusRegister Registers => Life.Clients.Registers;

    /// <summary>Its client of the state machines in <see cref="SimulationOptions"/>.</summary>
    public IReplicatedStateMachines StateMachines => Life.Clients.StateMachines;

    /// <summary>Its clock and timers. Pass it to every delay and timeout of the code under test.</summary>
    public TimeProvider Time => Life.Time;

    /// <summary>
    /// How far its date and time are ahead of the test's, also after a restart. A negative value sets it back. Timers are not affected.
    /// </summary>
    public TimeSpan ClockOffset { get => _process.ClockOffset; set => _process.ClockOffset = value; }

    /// <summary>Cancelled by <see cref="StopAsync"/>.</summary>
    public CancellationToken Stopping => Life.Stopping.Token;

    internal Life Life => _process.Life;

    // Long enough for a session to end, also after a change of leader.
    private long Patience => 10 * VirtualTime.Microseconds(_run.Settings.Consensus.Client.SessionTimeToLive + TimeSpan.FromSeconds(1));

    /// <summary>A map. Its first write creates it.</summary>
    /// <exception cref="ArgumentException">The name is invalid, or the map has another strategy than Paxos.</exception>
    public IReplicatedMap Map(string name) => Life.Clients.Map(name);

    /// <summary>Runs code in this process, now and after each restart. If it throws, the run fails.</summary>
    public void Run(Func<SimulatedProcess, Task> program)
    {
        ArgumentNullException.ThrowIfNull(program);
        _run.Code.Add(program);
        _process.Programs.Add(() => program(this));
        Life.Start(_process.Programs[^1]);
    }

    /// <summary>As <see cref="Run"/>, for a service's <c>ExecuteAsync</c>.</summary>
    public void RunService(Func<SimulatedProcess, BackgroundService> create)
    {
        ArgumentNullException.ThrowIfNull(create);
        _run.Code.Add(create);
        Run(process => Execute(create(process), process.Stopping));
    }

    /// <summary>
    /// As <see cref="Run"/>, for a generic host with these services, such as those of <c>AddLockedWorker</c>. The process's clients, clock
    /// and ActorSystem replace the registered ones, so do not call <c>AddAkka</c>.
    /// </summary>
    public void RunHost(Action<IServiceCollection> register)
    {
        ArgumentNullException.ThrowIfNull(register);
        _run.Code.Add(register);
        Run(process => new SimulatedHost(_run, process).RunAsync(register));
    }

    /// <summary>Cuts the process off until its session is <see cref="SessionState.Suspended"/>. It stays cut off.</summary>
    /// <exception cref="InvalidOperationException">It has no session.</exception>
    public Task SuspendAsync()
    {
        var lease = RequireSession();
        Isolate();
        return _run.UntilAsync($"{Name} is suspended", () => lease.State != LockState.Held, Patience);
    }

    /// <summary>Cuts the process off until its session has expired, and then connects it again.</summary>
    /// <exception cref="InvalidOperationException">It has no session.</exception>
    public async Task ExpireSessionAsync()
    {
        var lease = RequireSession();
        Isolate();
        await _run.UntilAsync($"a quorum ends the session of {Name}", () => _run.Voters.HaveEnded(lease.Session), Patience)
            .ConfigureAwait(false);
        Reconnect();
    }

    /// <summary>Cuts the process off from the voters. It still reaches resources.</summary>
    public void Isolate() => _process.Isolate();

    /// <summary>Undoes <see cref="Isolate"/>.</summary>
    public void Reconnect() => _process.Reconnect();

    /// <summary>Stops all code of the process, as a long garbage collection or a suspended VM does. Its clock keeps running.</summary>
    public void Pause() => _process.Freeze();

    /// <summary>Undoes <see cref="Pause"/>.</summary>
    public void Resume() => _process.Thaw();

    /// <summary>Kills the process immediately. No finally block runs, and its locks stay held until its session expires.</summary>
    public void Crash() => _process.Crash();

    /// <summary>
    /// Shuts the process down gracefully: cancels <see cref="Stopping"/>, waits for its code, stops its actors, and closes its session.
    /// </summary>
    public async Task StopAsync()
    {
        var life = Life;
        _run.Idle.ExpectRecovery();
        life.Enqueue(life.Stopping.Cancel);
        await _run.UntilAsync($"{Name} stops", () => life.IsOver || life.Running == 0, Patience).ConfigureAwait(false);
        if (life.Actors.IsValueCreated)
        {
            var system = life.Actors.Value;
            life.Start(system.Terminate);
            await _run.UntilAsync($"the actors of {Name} stop", () => life.IsOver || system.WhenTerminated.IsCompleted, Patience)
                .ConfigureAwait(false);
        }

        var closed = life.Clients.Locks.CloseAsync();
        await _run.UntilAsync($"{Name} closes its session", () => life.IsOver || closed.IsCompleted, Patience).ConfigureAwait(false);
        life.IsOver = true;
    }

    /// <summary>Starts the process again, with the code that it was given to <see cref="Run"/>. If it runs, it crashes first.</summary>
    public void Restart()
    {
        _process.Crash();
        _process.Restart();
    }

    /// <summary>
    /// The next acquire, release, command or decision is carried out, but its answer is lost. So are all answers for a second longer than
    /// <c>request-timeout</c>, because the client asks again. The session stays alive.
    /// </summary>
    public void LoseNextAnswer() => _process.LoseAnswers(_nemesis.AnswerLoss);

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "ExecuteAsync")]
    private static extern Task Execute(BackgroundService service, CancellationToken stoppingToken);

    private SessionLease RequireSession() => Life.Clients.Locks.Client.Current.Lease
        ?? throw new InvalidOperationException($"{Name} has no session yet. Wait until it holds a lock.");
}
