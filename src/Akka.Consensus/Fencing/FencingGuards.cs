using Akka.Consensus.Core.Locks;

namespace Akka.Consensus.Fencing;

/// <summary>In-memory guards of many resources, by name. Thread-safe.</summary>
/// <remarks>
/// A guard is never removed, because its newest token would be lost. If the number of names is unbounded, use a
/// <see cref="SqlFencingGuard"/>.
/// </remarks>
public sealed class FencingGuards
{
    /// <summary>The default maximum number of resources.</summary>
    public const int DefaultCapacity = 65536;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, FencingGuard> _guards = [];
    private readonly int _capacity;

    /// <summary>Creates an empty set of guards.</summary>
    /// <param name="capacity">The maximum number of resources.</param>
    public FencingGuards(int capacity = DefaultCapacity)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(capacity);
        _capacity = capacity;
    }

    /// <summary>Returns the guard of a resource, always the same one.</summary>
    /// <exception cref="InvalidOperationException">The resource is new, and the capacity is exhausted.</exception>
    public FencingGuard Get(string resource)
    {
        ArgumentException.ThrowIfNullOrEmpty(resource);
        lock (_lock)
        {
            if (_guards.TryGetValue(resource, out var guard))
                return guard;
            if (_guards.Count == _capacity)
                throw new InvalidOperationException(
                    $"The limit of {_capacity} guarded resources is reached, and none can be evicted safely. Raise the capacity.");
            guard = new FencingGuard(resource);
            _guards.Add(resource, guard);
            return guard;
        }
    }

    /// <summary>Accepts the token if it is at least as new as all that were accepted for this resource.</summary>
    /// <exception cref="ArgumentOutOfRangeException">No grant has this token: it is not positive.</exception>
    /// <exception cref="InvalidOperationException">The resource is new, and the capacity is exhausted.</exception>
    public bool TryAccept(string resource, FencingToken token) => Get(resource).TryAccept(token);

    /// <summary>Accepts the token for this resource, or throws.</summary>
    /// <exception cref="StaleTokenException">A newer token has been accepted.</exception>
    /// <exception cref="ArgumentOutOfRangeException">No grant has this token: it is not positive.</exception>
    /// <exception cref="InvalidOperationException">The resource is new, and the capacity is exhausted.</exception>
    public void Accept(string resource, FencingToken token) => Get(resource).Accept(token);
}
