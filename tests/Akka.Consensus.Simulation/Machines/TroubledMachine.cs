using Akka.Consensus.Core;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Machines;

/// <summary>A state machine with the trouble of its node. Checks A5: it gets no command that needs a later version.</summary>
internal sealed class TroubledMachine(RegisteredStateMachine code, Deployment deployment, Node node) : IApplicationStateMachine
{
    private const int CallsInASave = 40;

    private readonly IApplicationStateMachine _sound = code.Create();
    private readonly CompletionMark _mark = deployment.MarkOf(node, code.Name);
    private MachineTerms _terms = MachineTerms.None;
    private LogIndex _index;

    public LogIndex? CompletedAtMost => _mark.CompletedAtMost;

    // In format 2 a failure of the process ends the learner, and only a setting skips the command.
    private bool IsInLane => _terms != MachineTerms.None;

    public bool UsesSubstituteLocale { get; private set; }

    public T Within<T>(CallContext context, Func<T> call)
    {
        (_terms, _index) = (context.Terms, context.Index);
        _mark.Begin(context.EnrolledAt);
        return _sound.Within(context, call);
    }

    public ReadOnlyMemory<byte> Apply(ReadOnlyMemory<byte> command)
    {
        Spend();
        var (trouble, isMap) = (deployment.TroubleOf(node), code.Name == MapRequests.Name);
        if (isMap && MapRequests.VersionOf(command) > Math.Min(code.Version, _terms.Version))
        {
            // Later, because an exception here would count as the command's.
            var what = $"version {code.Version} on {node.Name} gets a command of a later one, with version {_terms.Version} in effect";
            node.World.Schedule.After(0, () => node.World.Violate("A5", what));
        }

        if (isMap && trouble == Trouble.Differs && deployment.Tainted.Add(node))
            _sound.Apply(MapRequests.Stray.Bytes);

        if (isMap && IsInLane && !UsesSubstituteLocale && code.FindLocaleProblem(_terms.Locale) is not null)
        {
            UsesSubstituteLocale = true;
            deployment.Tainted.Add(node);
            _sound.Apply(MapRequests.Stray.Bytes);
        }

        var isPoison = isMap && command.Span.SequenceEqual(MapRequests.Poison.Bytes.Span);
        if (isPoison && deployment.RejectsPoison)
        {
            _mark.Complete(_index);
            throw new ArgumentException("It is poison.", nameof(command));
        }

        // Before it fails: an instance that has failed is half changed, and must not be used again.
        var result = _sound.Apply(command);
        var isHeavy = IsInLane && trouble == Trouble.Uneven && command.Span.SequenceEqual(MapRequests.Heavy.Bytes.Span);
        var duration = isHeavy ? deployment.DurationOf(node, _index) : 0;
        node.Spend(duration ?? 0);
        if (isPoison && deployment.Plan.Trouble == Trouble.PoisonHangs)
            node.Spend(Node.Forever);

        // A job that hangs never ends in virtual time. The exception keeps it from its later calls.
        if (IsInLane && (isPoison || duration is null or Node.Forever || trouble is Trouble.Fails or Trouble.Hangs))
            throw new InsufficientMemoryException("It has no memory.");
        _mark.Complete(_index);
        return result;
    }

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query)
    {
        Spend();
        return _sound.Query(query);
    }

    public ReadOnlyMemory<byte> Save() => Saving(_sound.Save);

    public void Restore(ReadOnlyMemory<byte> saved) => _sound.Restore(saved);

    public void SessionEnded(SessionId session) => _sound.SessionEnded(session);

    public Func<SavedState> Freeze()
    {
        var save = _sound.Freeze();
        return () => Saving(save) with { UsesSubstituteLocale = UsesSubstituteLocale };
    }

    private T Saving<T>(Func<T> save)
    {
        if (deployment.TroubleOf(node) == Trouble.Large)
            node.Spend(CallsInASave * deployment.Plan.Cost);
        return deployment.TroubleOf(node) == Trouble.Unsavable ? throw new InvalidOperationException("It has a NaN.") : save();
    }

    private void Spend() => node.Spend(deployment.TroubleOf(node) switch
    {
        Trouble.Slow => deployment.Plan.Cost,
        Trouble.Hangs => Node.Forever,
        _ => 0,
    });
}
