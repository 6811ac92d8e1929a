using System.Collections.Immutable;
using Akka.Consensus.Maps;
using Akka.Consensus.Replication.Wire;
using Google.Protobuf.Collections;

namespace Akka.Consensus.Replication.Primary;

/// <summary>
/// A node's copy of a map that one node at a time serves: the master, or the node that makes backups. Which one, an operator decides; at
/// first the first one. Epochs order them: whoever hears of a later epoch serves no more. Without clock, I/O or threads.
/// </summary>
/// <remarks>
/// At the very beginning the first node waits until every other one has said that it has no copy. So a node that has lost its disk never
/// serves an empty map. After a restart it waits for every other one again, or for an operator: any may have been promoted meanwhile.
/// </remarks>
/// <param name="self">The id of this node.</param>
/// <param name="nodes">The ids of all nodes with a copy, in order.</param>
/// <param name="backupInterval">The time between two whole copies; null to ship each write at once.</param>
/// <param name="retryInterval">How long to wait for an answer before the same is sent again.</param>
/// <param name="shell">Carries out what this decides.</param>
internal sealed class CopyRole(string self, ImmutableArray<string> nodes, TimeSpan? backupInterval, TimeSpan retryInterval,
    ICopyShell shell)
{
    private const int MaxUnstored = 4096;

    private readonly Queue<CopyData> _coming = new();
    private readonly RecentWrites _recent = new();
    private readonly List<Piece> _incoming = [];
    private Dictionary<string, Follower> _followers = FollowersOf(self, nodes);
    private CopyData _next = CopyData.None;
    private string? _ahead;
    private bool _hasRestarted;

    /// <summary>The number of the last question. Each instance starts elsewhere, so that no answer to an earlier one counts.</summary>
    public long LastQuestion { private get; set; }

    /// <summary>The copy with all durable changes.</summary>
    public CopyData Data { get; private set; } = CopyData.None;

    /// <summary>Whether this copy takes writes.</summary>
    public bool Serves => IsServer && (!_hasRestarted || HaveAllAnswered);

    /// <summary>Adds an event of an earlier life.</summary>
    public void Recover(MapEvent stored)
    {
        _hasRestarted = true;
        Remember(_next.Map.Position, stored);
        Data = _next = _next.Apply(stored);
    }

    /// <summary>Carries out a command, or refuses it.</summary>
    public void Run(MapCommand command, Action<MapMessage> reply)
    {
        if (!Serves || _coming.Count >= MaxUnstored)
        {
            reply(Refuse(Serves ? Refusal.Types.Reason.Overloaded : Refusal.Types.Reason.NotServing));
            return;
        }

        var version = _next.Map.Position;
        if (_next.Map.FindConflict(command) is not { } result)
        {
            var removed = command.Writes.Count(w => w.IsRemoval && _next.Map.VersionOf(w.Key) > 0);
            if (command.Writes.Count > 0)
                version = Write(command.Writes);
            result = new MapResult { IsWritten = true, Version = version, Removed = removed };
        }

        shell.WhenDurable(() => reply(new MapMessage { Result = result }));
    }

    /// <summary>Reads a value, if this copy may answer.</summary>
    public MapMessage Get(GetRequest request) =>
        request.IsLatest || backupInterval is not null ? (Serves ? Find(request) : Refuse(Refusal.Types.Reason.NotServing))
        : Data.IsFormed && Data.Map.Position >= request.Floor ? Find(request)
        : Refuse(Refusal.Types.Reason.NotServing);

    /// <summary>Serves from now on.</summary>
    public void Promote(Action<MapMessage> reply)
    {
        if (!_next.IsFormed)
        {
            reply(Refuse(Refusal.Types.Reason.Empty));
            return;
        }

        if (!Serves)
        {
            var epoch = new Epoch
            {
                Number = Positions.NextEpoch(_next.Latest.Number, nodes.IndexOf(self)),
                Server = self,
                After = _next.Map.Position,
            };
            (_ahead, _hasRestarted) = (null, false);
            _followers = FollowersOf(self, nodes);
            SetEpochs([.. _next.Epochs, epoch]);
            Write([]); // its version is higher than whatever the node before has written
        }

        shell.WhenDurable(() => reply(new MapMessage { Copy = new CopyStatus { Serves = Serves, Position = Data.Map.Position } }));
    }

    /// <summary>Handles a message of another node's copy.</summary>
    public void Receive(TimeSpan now, MapMessage message)
    {
        if (!_followers.ContainsKey(message.From))
            return;
        switch (message.ContentCase)
        {
            case MapMessage.ContentOneofCase.Ship:
                Take(message, message.Ship);
                break;
            case MapMessage.ContentOneofCase.Piece:
                Take(message, message.Piece);
                break;
            case MapMessage.ContentOneofCase.Have:
                Learn(now, message, message.Have);
                break;
        }
    }

    /// <summary>Sends again what was not answered, and asks how far the others are.</summary>
    public void Tick(TimeSpan now)
    {
        if (!IsServer && (_next.IsFormed || self != nodes[0]))
            return;
        if (!_next.IsFormed && _followers.Count == 0)
            SetEpochs([new Epoch { Server = self }]);
        foreach (var (node, follower) in _followers)
        {
            if (now - follower.AskedAt >= retryInterval)
                Ship(now, node, follower);
        }
    }

    /// <summary>Sends the others what is new, if they have answered.</summary>
    public void Ship(TimeSpan now)
    {
        if (!Ships || backupInterval is not null)
            return;
        foreach (var (node, follower) in _followers)
        {
            if (!follower.IsAsked && follower.Position is { } position && position != Data.Map.Position)
                Ship(now, node, follower);
        }
    }

    /// <summary>Stores the whole copy, so that the events before it can be deleted.</summary>
    /// <param name="first">Called when the first part is durable.</param>
    /// <param name="last">Called when the last part is durable.</param>
    public void Checkpoint(Action first, Action last)
    {
        foreach (var piece in Pieces.Of(_next, hasDiscarded: true))
            Store(new MapEvent { Piece = piece }, piece.Index == 0 ? first : null);
        Store(new MapEvent { Seen = _next.Latest }, last);
    }

    /// <summary>Whether the latest epoch that this copy knows of is its own.</summary>
    private bool IsServer =>
        _next.IsFormed && _ahead is null && _next.Latest.Server == self && _next.Epochs[^1].Number == _next.Latest.Number;

    private bool HaveAllAnswered => _followers.Values.All(f => f.Position is not null);

    /// <summary>Whether this copy is the server, and its durable part is of the present epoch.</summary>
    private bool Ships => IsServer && Data.IsFormed && Data.Epochs[^1].Number == _next.Latest.Number;

    private MapMessage Find(GetRequest request) => new() { Answer = Data.Map.Find(request.Key) };

    private static MapMessage Refuse(Refusal.Types.Reason reason) => new() { Refusal = new Refusal { Reason = reason } };

    private long Write(IEnumerable<MapWrite> writes)
    {
        var entry = new LogEntry { Version = Positions.Next(_next.Latest.Number, _next.Map.Position) };
        entry.Writes.AddRange(writes);
        Store(new MapEvent { Written = entry });
        return entry.Version;
    }

    private void SetEpochs(IEnumerable<Epoch> epochs)
    {
        var lineage = new Lineage();
        lineage.Epochs.AddRange(epochs);
        Store(new MapEvent { Lineage = lineage });
    }

    private void Store(MapEvent stored, Action? durable = null)
    {
        var previous = _next.Map.Position;
        _next = _next.Apply(stored);
        _coming.Enqueue(_next);
        shell.Store(stored, () =>
        {
            Data = _coming.Dequeue();
            Remember(previous, stored);
            durable?.Invoke();
        });
    }

    private void Remember(long previous, MapEvent stored)
    {
        if (stored.ContentCase == MapEvent.ContentOneofCase.Written)
            _recent.Add(previous, stored.Written);
        else if (stored.ContentCase == MapEvent.ContentOneofCase.Piece && stored.Piece.Position != previous)
            _recent.Clear(); // another node's copy, not a checkpoint of this one
    }

    /// <summary>Whether a message comes from the node that serves now. If its epoch is new, remembers that.</summary>
    private bool Follows(string node, RepeatedField<Epoch> epochs)
    {
        if (epochs.Count == 0 || epochs[^1].Number < _next.Latest.Number || epochs[^1].Server != node)
            return false;
        if (epochs[^1].Number > _next.Latest.Number)
        {
            if (IsServer)
                shell.Warn($"{node} is now the primary.");
            Store(new MapEvent { Seen = epochs[^1] });
        }

        return true;
    }

    private void Take(MapMessage message, Ship ship)
    {
        if (Follows(message.From, ship.Epochs) && ship.Previous == _next.Map.Position
            && Positions.Contains([.. ship.Epochs], ship.Previous, _next.Map.Position))
        {
            if (!_next.Epochs.SequenceEqual(ship.Epochs))
                SetEpochs(ship.Epochs);
            foreach (var entry in ship.Entries)
                Store(new MapEvent { Written = entry });
        }

        shell.WhenDurable(() => Answer(message));
    }

    private void Take(MapMessage message, Piece piece)
    {
        if (!Follows(message.From, piece.Epochs))
        {
            Answer(message);
            return;
        }

        if (piece.Index == 0)
            _incoming.Clear();
        if (Pieces.IsNext(piece, _incoming))
            _incoming.Add(piece);
        if (_incoming.Count > 0 && _incoming[^1].IsLast)
        {
            var discarded = _next.Discarded.Count;
            foreach (var part in _incoming)
                Store(new MapEvent { Piece = part });
            _incoming.Clear();
            if (_next.Discarded.Count - discarded is var further and > 0)
                shell.Warn($"{further} keys had writes here that {message.From} does not have. Those writes were discarded.");
        }

        shell.WhenDurable(() => Answer(message));
    }

    private void Answer(MapMessage message) => shell.Send(message.From, new MapMessage
    {
        From = self,
        Number = message.Number,
        Have = new Have
        {
            Position = Data.Map.Position,
            IsFormed = Data.IsFormed,
            Latest = Data.Latest,
            Incoming = _incoming.Count == 0 ? 0 : _incoming[0].Position,
            Pieces = _incoming.Count,
        },
    });

    private void Learn(TimeSpan now, MapMessage message, Have have)
    {
        var (from, follower) = (message.From, _followers[message.From]);
        var isLast = follower.IsAsked && follower.Number == message.Number;
        if (isLast)
            (follower.IsAsked, follower.Position) = (false, have.Position);
        if (have.IsFormed && have.Latest.Number > _next.Latest.Number)
        {
            shell.Warn($"{have.Latest.Server} is now the primary.");
            Store(new MapEvent { Seen = have.Latest });
        }
        else if (!_next.IsFormed)
        {
            Form(from, have);
        }
        else if (IsServer && !Data.Contains(have.Position) && Positions.EpochOf(have.Position) == _next.Latest.Number)
        {
            _ahead = from;
            shell.Warn($"{from} has later writes than this node, which was the primary. This node's disk was lost or rolled back. "
                + "Promote a copy.");
        }
        else if (Ships && isLast)
        {
            Continue(now, from, follower, have);
        }
    }

    /// <summary>The first node asks whether anybody has a copy. If nobody has, it begins.</summary>
    private void Form(string from, Have have)
    {
        if (have.IsFormed)
        {
            if (_ahead != from)
                shell.Warn($"{from} has a copy, but this node, the initial primary, has none. This node's disk was lost. Promote a copy.");
            _ahead = from;
        }
        else if (_ahead is null && self == nodes[0] && HaveAllAnswered)
        {
            SetEpochs([new Epoch { Server = self }]);
        }
    }

    private void Continue(TimeSpan now, string node, Follower follower, Have have)
    {
        if (follower.Pieces.Count > 0 && have.Position == follower.Pieces[0].Position)
            (follower.Pieces, follower.CopiedAt) = ([], now);
        if (follower.Pieces.Count > 0)
        {
            var isGoingOn = have.Incoming == follower.Pieces[0].Position && have.Pieces > 0 && have.Pieces < follower.Pieces.Count;
            Send(now, node, follower, new MapMessage { From = self, Piece = follower.Pieces[isGoingOn ? have.Pieces : 0] });
        }
        else if (have.Position != Data.Map.Position && IsDue(now, follower))
        {
            Ship(now, node, follower);
        }
    }

    private void Ship(TimeSpan now, string node, Follower follower)
    {
        var message = new MapMessage { From = self, Ship = new Ship { Previous = Data.Map.Position } };
        message.Ship.Epochs.AddRange(Data.Epochs);
        if (Ships && follower.Pieces.Count == 0 && follower.Position is { } position && position != Data.Map.Position)
            Fill(now, message, follower, position);
        Send(now, node, follower, message);
    }

    /// <summary>Adds what the follower lacks: the last writes or, if it lacks more than those, the first part of the whole map.</summary>
    private void Fill(TimeSpan now, MapMessage message, Follower follower, long position)
    {
        if (backupInterval is null && Data.Contains(position) && _recent.After(position).ToList() is { Count: > 0 } entries)
        {
            message.Ship.Previous = position;
            message.Ship.Entries.AddRange(entries);
        }
        else if (IsDue(now, follower))
        {
            follower.Pieces = Pieces.Of(Data, hasDiscarded: false);
            message.Piece = follower.Pieces[0];
        }
    }

    private bool IsDue(TimeSpan now, Follower follower) =>
        backupInterval is not { } interval || follower.CopiedAt is not { } before || now - before >= interval;

    private static Dictionary<string, Follower> FollowersOf(string self, ImmutableArray<string> nodes) =>
        nodes.Where(n => n != self).ToDictionary(n => n, _ => new Follower());

    private void Send(TimeSpan now, string node, Follower follower, MapMessage message)
    {
        if (!follower.IsAsked)
            follower.Number = ++LastQuestion; // otherwise this repeats a question, and the answer to either counts
        (follower.IsAsked, follower.AskedAt, message.Number) = (true, now, follower.Number);
        shell.Send(node, message);
    }
}
