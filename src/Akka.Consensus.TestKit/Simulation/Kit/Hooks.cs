using System.Collections.Concurrent;

namespace Akka.Consensus.Simulation.Kit;

/// <summary>
/// Finds the observers that override a hook. There are dozens of observers, each uses only one or two hooks, and most events are messages.
/// </summary>
internal static class Hooks
{
    private static readonly ConcurrentDictionary<(Type Observer, Type Base, string Name, Type Parameter), bool> Known = [];

    /// <summary>The observers that override the base method with this name and first parameter type.</summary>
    public static TBase[] Overriding<TBase>(this IEnumerable<TBase> observers, string name, Type parameter)
        where TBase : class =>
        [.. observers.Where(o => Known.GetOrAdd((o.GetType(), typeof(TBase), name, parameter), DoesOverride))];

    private static bool DoesOverride((Type Observer, Type Base, string Name, Type Parameter) hook)
    {
        var own = hook.Observer.GetMethods().Where(m => m.Name == hook.Name && m.DeclaringType != hook.Base);
        return own.Any(m => m.GetParameters() is [var first, ..] && first.ParameterType == hook.Parameter);
    }
}
