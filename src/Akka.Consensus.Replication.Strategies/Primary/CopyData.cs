using System.Collections.Immutable;
using Akka.Consensus.Replication.State;
using Akka.Consensus.Replication.Wire;

namespace Akka.Consensus.Replication.Primary;

/// <summary>What a node's copy consists of: the result of its stored events. Immutable.</summary>
internal sealed record CopyData
{
    /// <summary>A node that has no copy yet.</summary>
    public static readonly CopyData None = new();

    /// <summary>The map.</summary>
    public MapState Map { get; private init; } = MapState.Empty;

    /// <summary>The epochs in which the map was written; none if there is no copy yet.</summary>
    public ImmutableArray<Epoch> Epochs { get; private init; } = [];

    /// <summary>The latest epoch that the node knows of. Its writes may not have arrived.</summary>
    public Epoch Latest { get; private init; } = new();

    /// <summary>What this node had written, or received, and is not part of the map any more.</summary>
    public ImmutableSortedDictionary<(string Key, long Version), Discarded> Discarded { get; private init; } =
        ImmutableSortedDictionary.Create<(string, long), Discarded>(new InOrder());

    private ImmutableList<Piece> Pieces { get; init; } = [];

    /// <summary>Whether there is a copy.</summary>
    public bool IsFormed => !Epochs.IsEmpty;

    /// <summary>Whether the copy contains what was written under a version.</summary>
    public bool Contains(long version) => Positions.Contains(Epochs, Map.Position, version);

    /// <summary>The copy after an event.</summary>
    public CopyData Apply(MapEvent stored) => stored.ContentCase switch
    {
        MapEvent.ContentOneofCase.Written => this with { Map = Map.Apply(stored.Written.Writes, stored.Written.Version), Pieces = [] },
        MapEvent.ContentOneofCase.Lineage => this with { Epochs = [.. stored.Lineage.Epochs], Latest = stored.Lineage.Epochs[^1] },
        MapEvent.ContentOneofCase.Seen => this with { Latest = stored.Seen },
        MapEvent.ContentOneofCase.Piece => Add(stored.Piece),
        _ => throw new InvalidOperationException(
            "The journal has an event that a newer version of Akka.Consensus.Replication has written."),
    };

    // A copy whose last part was never stored does not count, whatever follows it.
    private CopyData Add(Piece piece)
    {
        var pieces = piece.Index == 0 ? [piece] : piece.Index == Pieces.Count ? Pieces.Add(piece) : [];
        return piece.IsLast && pieces.Count > 0 ? Install(pieces) : this with { Pieces = pieces };
    }

    private CopyData Install(ImmutableList<Piece> pieces)
    {
        ImmutableArray<Epoch> epochs = [.. pieces[0].Epochs];
        var position = pieces[0].Position;
        var lost = Map.Values.Where(v => !Positions.Contains(epochs, position, v.Value.Version)).Select(v => new Discarded
        {
            Entry = v.Value,
            Node = Epochs.Last(e => e.Number == Positions.EpochOf(v.Value.Version)).Server,
        });
        return this with
        {
            Map = MapState.Of(pieces.SelectMany(p => p.Entries), position),
            Epochs = epochs,
            Latest = epochs[^1].Number > Latest.Number ? epochs[^1] : Latest,
            Discarded = Discarded.SetItems(pieces.SelectMany(p => p.Discarded).Concat(lost)
                .Select(d => KeyValuePair.Create((d.Entry.Key, d.Entry.Version), d))),
            Pieces = [],
        };
    }

    private sealed class InOrder : IComparer<(string Key, long Version)>
    {
        public int Compare((string Key, long Version) x, (string Key, long Version) y) =>
            string.CompareOrdinal(x.Key, y.Key) is var order and not 0 ? order : x.Version.CompareTo(y.Version);
    }
}
