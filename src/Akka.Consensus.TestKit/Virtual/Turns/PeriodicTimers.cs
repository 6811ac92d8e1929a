using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Akka.Consensus.TestKit.Virtual;

/// <summary>
/// The finalizer of a <see cref="PeriodicTimer"/> ends the wait for its next tick. It must not wake the code of a crashed process, or of
/// an earlier run.
/// </summary>
internal sealed class PeriodicTimers
{
    // Refers to the timer while somebody waits for it.
    private static readonly FieldInfo? Owner = Internals.Optional(() => Internals.Threading("PeriodicTimer+State").Field("_owner"));

    private readonly List<object> _states = [];

    /// <summary>Takes the state of any new timer, and keeps a periodic one alive.</summary>
    public void Add(object? state)
    {
        if (state is not null && state.GetType() == Owner?.DeclaringType)
            _states.Add(state);
    }

    /// <summary>The run is over.</summary>
    [SuppressMessage("Usage", "CA1816", Justification = "Disposing would wake the waiters too.")]
    public void Abandon()
    {
        foreach (var timer in _states.Select(state => Owner!.GetValue(state)).OfType<PeriodicTimer>())
            GC.SuppressFinalize(timer);
    }
}
