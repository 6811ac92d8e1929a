using Akka.Consensus.Core;

namespace Akka.Consensus.Simulation.Checks;

/// <summary>
/// Compares commands by their whole content, not by the product's equality. Hashes are cached, because the same objects are compared
/// repeatedly. Not thread-safe; one instance per run.
/// </summary>
internal sealed class ContentHashes
{
    private readonly Dictionary<Command, ulong> _known = new(ReferenceEqualityComparer.Instance);

    public ulong Of(Command command)
    {
        if (!_known.TryGetValue(command, out var hash))
            _known.Add(command, hash = ContentHash.Of(command));
        return hash;
    }

    /// <summary>Whether two commands have the same content.</summary>
    public bool AreSame(Command one, Command other) => ReferenceEquals(one, other) || Of(one) == Of(other);
}
