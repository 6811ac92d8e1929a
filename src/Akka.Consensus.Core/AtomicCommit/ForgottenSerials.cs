namespace Akka.Consensus.Core.AtomicCommit;

/// <summary>
/// For each coordinator, the highest serial number of a forgotten transaction. An unknown transaction with a higher number was never known
/// here; one with a lower or equal number may have been forgotten. The numbers never decrease, and are stored durably. Not thread-safe.
/// </summary>
/// <remarks>
/// This is correct in any order of the numbers. But only if they rise over time is a new transaction never mistaken for a forgotten one.
/// </remarks>
internal sealed class ForgottenSerials
{
    /// <summary>How many coordinators have their own entry: more than the ids that a group can ever use. Others share one.</summary>
    public const int MaxCoordinators = 8192;

    // The key of the shared entry: no node has this id.
    private static readonly NodeId Others = new("");

    private readonly SortedDictionary<NodeId, long> _highest = [];

    /// <summary>The highest number for each coordinator.</summary>
    public IReadOnlyList<SerialNumber> Items => [.. _highest.Select(h => new SerialNumber(h.Key, h.Value))];

    /// <summary>Whether an unknown transaction with this number may have been forgotten.</summary>
    public bool MayInclude(SerialNumber serial) =>
        serial.Value <= (_highest.TryGetValue(serial.Coordinator, out var highest) ? highest : _highest.GetValueOrDefault(Others));

    /// <summary>Records a forgotten transaction.</summary>
    public void Add(SerialNumber serial)
    {
        if (serial.Value == 0)
            return;
        var coordinator = _highest.ContainsKey(serial.Coordinator) || _highest.Count < MaxCoordinators ? serial.Coordinator : Others;
        _highest[coordinator] = Math.Max(serial.Value, _highest.GetValueOrDefault(coordinator));
    }

    /// <summary>Replaces all entries by stored ones.</summary>
    public void Restore(IEnumerable<SerialNumber> kept)
    {
        _highest.Clear();
        foreach (var serial in kept)
            _highest[serial.Coordinator] = serial.Value;
    }
}
