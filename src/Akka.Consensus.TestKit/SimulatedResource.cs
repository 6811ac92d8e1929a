using Akka.Consensus.Simulation;
using Akka.Consensus.TestKit.Virtual;

namespace Akka.Consensus.TestKit;

/// <summary>
/// Something that processes call, such as a database. Build a fake of yours on it. A call takes some milliseconds to leave its process, to
/// arrive and to return. So a pause can fall between a check and a write, and a write can arrive after its process has crashed.
/// </summary>
public sealed class SimulatedResource
{
    private const long LongestLeg = 20 * Schedule.Millisecond;

    private readonly SimulationRun _run;
    private readonly Nemesis _nemesis;
    private readonly string _name;

    internal SimulatedResource(SimulationRun run, Nemesis nemesis, string name) => (_run, _nemesis, _name) = (run, nemesis, name);

    /// <inheritdoc cref="CallAsync{T}"/>
    public Task CallAsync(string what, Action effect)
    {
        ArgumentNullException.ThrowIfNull(effect);
        return CallAsync(what, () =>
        {
            effect();
            return true;
        });
    }

    /// <summary>Makes a call for the process whose code is running.</summary>
    /// <param name="what">What it does, for the timeline.</param>
    /// <param name="effect">Runs at the resource, at one moment. The caller gets its result or its exception.</param>
    public Task<T> CallAsync<T>(string what, Func<T> effect)
    {
        ArgumentNullException.ThrowIfNull(effect);
        var result = new TaskCompletionSource<T>();
        if (!_run.Thread.Admits())
            return result.Task;
        var (caller, calledAt) = (_run.Current ?? _run.Test, _run.Now);
        if (caller != _run.Test)
            _nemesis.OnCall(caller.Process);
        caller.Enqueue(() =>
        {
            var delay = Leg() + caller.Process.NextCallDelay;
            _run.Idle.Expect(delay);
            _run.World.Schedule.After(delay, Arrive);
            caller.Process.NextCallDelay = 0;
        }, Leg());
        return result.Task;

        void Arrive()
        {
            var (took, refusal) = (_run.Now - calledAt, "");
            try
            {
                var answer = effect();
                caller.Enqueue(() => result.SetResult(answer), Leg());
            }
            catch (Exception thrown)
            {
                refusal = $", and throws {thrown.GetType().Name}";
                caller.Enqueue(() => result.SetException(thrown), Leg());
            }

            var late = took > Schedule.Second ? $", {Timeline.Seconds(took)} after the call" : "";
            _run.Timeline.Add(_name, $"gets \"{what}\" from {caller.Process.Name}{late}{refusal}", isNotable: late.Length > 0);
            _run.Check();
        }
    }

    private long Leg() => _run.World.Random.Between(Schedule.Millisecond, LongestLeg);
}
