using Akka.Consensus.Maps;
using Akka.Consensus.Replication.Primary;
using Akka.Consensus.Replication.Wire;

namespace Akka.Consensus.Tests.Replication;

/// <summary>
/// Three in-memory copies of a map, driven by a seed. Messages are lost, duplicated and reordered, and a crash loses the writes that are
/// not yet durable.
/// </summary>
internal sealed class CopyNetwork
{
    private static readonly TimeSpan Retry = TimeSpan.FromSeconds(1);

    private readonly List<(int To, MapMessage Payload)> _letters = [];
    private readonly TimeSpan? _backupInterval;
    private readonly Random _random;
    private readonly Node[] _nodes;
    private TimeSpan _now;

    public CopyNetwork(int seed, TimeSpan? backupInterval)
    {
        (_random, _backupInterval) = (new Random(seed), backupInterval);
        _nodes = [.. Enumerable.Range(0, 3).Select(i => new Node(this, i))];
    }

    /// <summary>The acknowledged writes.</summary>
    public List<(string Key, long Version)> Acknowledged { get; } = [];

    /// <summary>The data of each node.</summary>
    public IReadOnlyList<CopyData> Data => [.. _nodes.Select(n => n.Role.Data)];

    /// <summary>Whether all nodes have the same map, and one of them serves.</summary>
    public bool IsSettled => Data.Select(d => (d.IsFormed, d.Map.Position)).Distinct().Count() == 1
        && _nodes.Count(n => n.Role.Serves) == 1 && _nodes.All(n => n.IsStored);

    /// <inheritdoc/>
    public override string ToString() => string.Join("; ", _nodes.Select(n => $"{n.Role.Data.Map.Position:x} of "
        + $"{string.Join(",", n.Role.Data.Epochs.Select(e => $"{e.Number:x}@{e.After:x}"))}{(n.Role.Serves ? " serves" : "")}, "
        + $"knows {n.Role.Data.Latest.Number:x}"));

    /// <summary>Performs one random step.</summary>
    /// <param name="faults">The percentage of steps that are faults or operator actions.</param>
    public void Step(int faults)
    {
        var node = _nodes[_random.Next(_nodes.Length)];
        if (_random.Next(100) < faults)
        {
            InjectFault(node);
            return;
        }

        switch (_random.Next(4))
        {
            case 0:
                _now += Retry / 4;
                foreach (var each in _nodes)
                    each.Role.Tick(_now);
                break;
            case 1 when faults > 0:
                node.Write($"{_random.Next(5)}");
                break;
            case 2:
                node.Persist();
                break;
            default:
                Deliver(isLost: false);
                break;
        }
    }

    /// <summary>Acts as an operator: promotes the most advanced copy if none serves.</summary>
    public void Repair()
    {
        if (!_nodes.Any(n => n.Role.Serves) && _nodes.Any(n => n.Role.Data.IsFormed))
            _nodes.Where(n => n.Role.Data.IsFormed).MaxBy(n => n.Role.Data.Map.Position)!.Role.Promote(_ => { });
    }

    /// <summary>A node loses its disk.</summary>
    public void Wipe(int node) => _nodes[node].Crash(isWiped: true);

    private void InjectFault(Node node)
    {
        switch (_random.Next(8))
        {
            case 0:
                node.Crash(isWiped: false);
                break;
            case 1:
                node.Role.Promote(_ => { });
                break;
            case 2 when node.Role.Data.IsFormed:
                node.Checkpoint();
                break;
            default:
                Deliver(isLost: true);
                break;
        }
    }

    private void Deliver(bool isLost)
    {
        if (_letters.Count == 0)
            return;
        var next = _random.Next(Math.Min(3, _letters.Count));
        var (to, payload) = _letters[next];
        if (_random.Next(10) > 0)
            _letters.RemoveAt(next);
        if (!isLost)
            _nodes[to].Role.Receive(_now, MapMessage.Parser.ParseFrom(Google.Protobuf.MessageExtensions.ToByteArray(payload)));
    }

    private sealed class Node : ICopyShell
    {
        private readonly List<MapEvent> _journal = [];
        private readonly Queue<(MapEvent? Event, Action Then)> _unstored = new();
        private readonly CopyNetwork _network;
        private readonly int _index;

        public Node(CopyNetwork network, int index)
        {
            (_network, _index) = (network, index);
            Role = Create();
        }

        public CopyRole Role { get; private set; }

        public bool IsStored => _unstored.Count == 0;

        public void Write(string key)
        {
            var isRemoval = _network.Acknowledged.Count % 3 == 2;
            var command = new MapCommand { Writes = { isRemoval ? MapMachine.Remove(key) : MapMachine.Put(key, "") } };
            Role.Run(command, answer =>
            {
                if (answer.Result is { } result)
                    _network.Acknowledged.Add((key, result.Version));
            });
        }

        public void Persist()
        {
            if (!_unstored.TryDequeue(out var next))
                return;
            if (next.Event is { } stored)
                _journal.Add(stored);
            next.Then();
        }

        public void Crash(bool isWiped)
        {
            _unstored.Clear();
            if (isWiped)
                _journal.Clear();
            Role = Create();
        }

        public void Checkpoint()
        {
            var first = 0;
            Role.Checkpoint(() => first = _journal.Count - 1, () => _journal.RemoveRange(0, first));
        }

        public void Store(MapEvent stored, Action durable) => _unstored.Enqueue((stored, durable));

        public void WhenDurable(Action then)
        {
            if (_unstored.Count == 0)
                then();
            else
                _unstored.Enqueue((null, then));
        }

        public void Send(string node, MapMessage payload) => _network._letters.Add((node[^1] - '1', payload));

        public void Warn(string text)
        {
        }

        private CopyRole Create()
        {
            var role = new CopyRole($"node-{_index + 1}", ["node-1", "node-2", "node-3"], _network._backupInterval, Retry, this);
            foreach (var stored in _journal)
                role.Recover(stored);
            return role;
        }
    }
}
