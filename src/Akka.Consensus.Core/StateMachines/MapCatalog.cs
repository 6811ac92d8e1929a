using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.StateMachines;

/// <summary>The code of the Paxos maps. Every node has it, so a map needs no registration, and its first write creates it.</summary>
/// <remarks>
/// A retired map keeps its entry in the table, without data. So a map that is written again under that name is known to be a successor,
/// and begins its versions above those of the retired one. Otherwise a watch could take the new map for the old one.
/// </remarks>
/// <param name="First">The code of a map whose name is new. Its own name does not count.</param>
/// <param name="Successor">The code of a map that replaces a retired one.</param>
/// <param name="ChangesEmptyMap">Whether a command writes anything to an empty map.</param>
internal sealed record MapCatalog(RegisteredStateMachine First, RegisteredStateMachine Successor, Func<Value, bool> ChangesEmptyMap)
{
    /// <summary>The state machine of a map has the map's name after this.</summary>
    public const string Prefix = "akka.consensus.maps/";

    public const string FirstKind = "Akka.Consensus.Replication.Map";

    public const string SuccessorKind = "Akka.Consensus.Replication.SuccessorMap";

    /// <summary>No write creates a map beyond this number. Replicas apply it to the log, so a change needs a new format.</summary>
    public const int MaxMaps = 64;

    /// <summary>How many retired maps are remembered. Replicas apply it to the log, too.</summary>
    public const int MaxRetired = 256;

    public const int MaxNameLength = 64;

    /// <summary>The maps to which this node's configuration gives another strategy. They are not in the log.</summary>
    public IReadOnlyCollection<string> Others { get; init; } = [];

    public static bool IsMapName(string map) =>
        map.Length is > 0 and <= MaxNameLength && map.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_');

    /// <summary>Whether a state machine has the name of a map.</summary>
    public static bool IsMap(string name) => name.StartsWith(Prefix, StringComparison.Ordinal) && IsMapName(name[Prefix.Length..]);

    /// <summary>The code for a state machine that the log has installed; null if that is no map.</summary>
    public RegisteredStateMachine? Find(string name, string kind) => kind is FirstKind or SuccessorKind && IsMap(name)
        ? (kind == FirstKind ? First : Successor) with { Name = name }
        : null;

    public bool HasOtherStrategy(string name) => Others.Contains(name[Prefix.Length..]);
}

/// <summary>
/// What a leader proposes in place of a command for a map that it does not know to exist, from format 7 on. The log decides whether the map
/// exists, and whether there is room for it. If it exists afterwards, the answer is <see cref="Refusal.Busy"/>, and the client repeats its
/// command.
/// </summary>
/// <param name="Name">The map's state machine.</param>
/// <param name="MayCreate">False if the command would write nothing to an empty map.</param>
internal sealed record OpenMap(string Name, bool MayCreate) : Request
{
    public override int Size => WireSize.Nesting + WireSize.Of(1, Name);

    /// <inheritdoc/>
    /// <remarks>No client may send it: a member of format 6 could not read it.</remarks>
    public override bool IsBounded => false;

    public override void AddTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add(39);
        fingerprint.Add(Name);
        fingerprint.Add(MayCreate ? 1 : 0);
    }
}
