using Akka.Consensus.Core.MultiPaxos;

namespace Akka.Consensus.Core.StateMachines;

/// <summary>Decides when a saved state may replace the steps of a lane whose host lacks the recorded locale. Not thread-safe.</summary>
/// <remarks>
/// Such a state may be wrong, and while the steps are kept, a restart on a host with the locale repairs it. But a state machine that needs
/// no locale must not come to a halt. So the steps are replaced if the state machine has never used the substitute, or if a voter with the
/// locale has the same digest. Neither is a proof, so even then they are kept until they pile up.
/// </remarks>
/// <param name="problem">See <see cref="RegisteredStateMachine.FindLocaleProblem"/>.</param>
/// <param name="settings">The limits.</param>
internal sealed class MissingLocale(string problem, GroupSettings settings)
{
    // The last save, while its digest may still be confirmed.
    private SaveEnded? _unconfirmed;

    /// <summary>Whether the state or an answer may depend on the substitute. Then no answer may leave this node.</summary>
    public bool UsesSubstitute { get; private set; }

    /// <summary>What the host lacks, and what to do.</summary>
    public string Problem => problem;

    /// <summary>How many bytes of steps a voter may keep. Like the limit of the saved state, it follows the size of the heap.</summary>
    /// <param name="stateLimit">The <see cref="MachineTerms.Limit"/>.</param>
    /// <param name="settings">The limits.</param>
    public static long MaxKept(long stateLimit, GroupSettings settings) => Math.Clamp(stateLimit, Pile(settings), settings.MachineBytes);

    /// <summary>A job has ended. A use must show before its answers leave.</summary>
    public void Observe(MachineRunner runner) => UsesSubstitute = runner.UsesSubstituteLocale;

    /// <summary>Takes a save that has succeeded, and returns whether it may replace the steps now.</summary>
    /// <param name="save">The save.</param>
    /// <param name="backlog">The size of the steps.</param>
    /// <param name="isInDoubt">Whether this node's state was found to differ from another's.</param>
    public bool Accept(SaveEnded save, long backlog, bool isInDoubt)
    {
        UsesSubstitute |= save.Saved is { UsesSubstituteLocale: true };
        _unconfirmed = save;
        return !UsesSubstitute && !isInDoubt && backlog >= Pile(settings);
    }

    /// <summary>A voter with the locale has the digest of the last save. Returns that save if it may replace the steps now.</summary>
    public SaveEnded? Confirm(long backlog)
    {
        (var save, _unconfirmed) = (_unconfirmed, null);
        return backlog >= Pile(settings) ? save : null;
    }

    /// <summary>The lane starts again, so its last save no longer counts.</summary>
    public void Forget() => _unconfirmed = null;

    /// <summary>
    /// Adds the missing locale to a condition. It is the likely cause of any other problem, so its remedy comes first. Alone it is no
    /// problem, because most state machines need no locale.
    /// </summary>
    public (StateMachineCondition Condition, string Problem) AddTo((StateMachineCondition Condition, string Problem) found) =>
        found.Condition switch
        {
            < StateMachineCondition.Differs when UsesSubstitute => (StateMachineCondition.Differs,
                $"{problem} It has used what is missing, so it is unavailable on this node. Its commands are kept for that restart."),
            StateMachineCondition.Running => found,
            StateMachineCondition.Differs =>
                (found.Condition, $"{problem} It is unavailable on this node, because its state differs from that of other voters."),
            _ => (found.Condition, $"{problem} {found.Problem}"),
        };

    // The size at which the leader proposes a check for a small state.
    private static long Pile(GroupSettings settings) => settings.MachineBytes / 16;
}
