using Akka.Consensus.Objects;
using Akka.Consensus.Serialization;

namespace Akka.Consensus.Transactions;

/// <summary>
/// Finds the replayed events that an adapter has made of partly read ones. Such an event is a new object, without a mark. So this converts
/// what the process has read in part since the recovery began, and compares the results with each event.
/// </summary>
internal sealed class ConvertedEvents(OperationAdapters adapters)
{
    // Other entities recover at the same time. Of more conversions than these, only the types are compared.
    private const int MaxCompared = 1000;

    private readonly List<(object Event, object Source)> _converted = [];
    private readonly Dictionary<Type, object> _uncompared = [];
    private PartialRead _seen = PartialRead.Last;

    /// <summary>The partly read object from which an event was made; otherwise the event itself.</summary>
    public object SourceOf(object replayed)
    {
        for (; _seen.Next is var (source, link); _seen = link)
        {
            foreach (var converted in adapters.ConversionsOf(source))
            {
                if (_converted.Count < MaxCompared)
                    _converted.Add((converted, source));
                else
                    _uncompared[converted.GetType()] = source;
            }
        }

        foreach (var (converted, source) in _converted)
        {
            if (ObjectComparison.FindDifference(converted, replayed, ObjectComparison.Scope.Value) is null)
                return source;
        }

        return _uncompared.GetValueOrDefault(replayed.GetType(), replayed);
    }
}
