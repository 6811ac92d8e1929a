using Akka.Consensus.Core.AtomicCommit.Backpressure;
using Akka.Consensus.Serialization;

namespace Akka.Consensus.Inspection;

/// <summary>Why participants do not vote, as their processes have reported it.</summary>
internal sealed class KnownFaults
{
    private readonly Dictionary<string, (string Cause, string Process)> _byName = [];
    private readonly Dictionary<string, string> _examplesOfFamilies = [];

    public KnownFaults(IEnumerable<TransactionList> lists)
    {
        foreach (var (process, fault) in lists.SelectMany(list => list.Faults, (list, fault) => (list.Process, fault)))
        {
            if (fault.Cause is not null && _byName.TryAdd(fault.Name, (fault.Cause, process)) && fault.IsOfJournal)
                _examplesOfFamilies.TryAdd(CallQueue.FamilyOf(fault.Name), fault.Name);
        }
    }

    /// <summary>The process that has reported the participant's fault, or else its name.</summary>
    public string PlaceOf(string name) => _byName.TryGetValue(name, out var fault) ? fault.Process : name;

    /// <summary>The participant's name with its own fault; null if it has reported none.</summary>
    public string? Find(string name) =>
        _byName.TryGetValue(name, out var fault) ? $"{ParticipantNames.Short(name)} {fault.Cause}" : null;

    /// <summary>A process reports only a few faults. In an outage, that of a participant of the same type stands for the others.</summary>
    /// <param name="name">The participant.</param>
    /// <param name="symptom">What is seen of it, if it has reported no fault.</param>
    public string Describe(string name, string symptom) => Find(name)
        ?? $"{ParticipantNames.Short(name)} {symptom}{(FindRelated(name) is { } related ? $", while {related}" : "")}";

    /// <summary>The fault of a journal that the participant probably uses too, with the name of the one that has reported it.</summary>
    public string? FindRelated(string name) =>
        _examplesOfFamilies.TryGetValue(CallQueue.FamilyOf(name), out var example) ? Find(example) : null;
}
