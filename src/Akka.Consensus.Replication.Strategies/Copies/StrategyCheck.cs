using System.Collections.Immutable;
using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Replication.Wire;
using Akka.Event;

namespace Akka.Consensus.Replication.Copies;

/// <summary>
/// Compares the strategies of this node's maps with those of each voter. Until they are the same, the node that asked does not use the map.
/// A node that was answered before goes on: one that is started with a wrong configuration stops nobody else.
/// </summary>
internal sealed class StrategyCheck : UntypedActor, IWithTimers
{
    /// <summary>The actor's name below <c>/system</c>.</summary>
    public const string Name = "consensus-maps";

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly HashSet<string> _same = new(StringComparer.Ordinal);
    private readonly Dictionary<(string Map, string Node), string> _different = [];
    private readonly ImmutableSortedDictionary<string, ReplicatedMap> _maps;
    private readonly CopyPlaces _places;
    private readonly MapMessage _own;

    public StrategyCheck(string self, CopyPlaces places, ImmutableSortedDictionary<string, ReplicatedMap> maps)
    {
        (_places, _maps, _own) = (places, maps, new MapMessage { Configured = new Configured() });
        _own.Configured.Maps.AddRange(maps.Values.Select(m => new MapStrategy { Map = m.Name, Strategy = m.Guarantees.Strategy }));
        _same.Add(self);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        if (!_maps.IsEmpty)
            Timers.StartPeriodicTimer(Tick.Instance, Tick.Instance, TimeSpan.Zero, Interval);
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Tick:
                foreach (var node in _places.Nodes.Where(n => !_same.Contains(n)))
                    _places.Send(node, new MapMessage { Status = new StatusRequest() }, Self);
                break;
            case MapMessage payload when !_places.Accepts(payload, Sender):
                break;
            case MapMessage { ContentCase: MapMessage.ContentOneofCase.Status }:
                Sender.Tell(_own);
                break;
            case MapMessage { ContentCase: MapMessage.ContentOneofCase.Configured } payload
                when _places.Nodes.FirstOrDefault(n => _places.Find(n)?.Path.Address == Sender.Path.Address) is { } node:
                Compare(node, payload.Configured);
                break;
        }
    }

    private void Compare(string node, Configured other)
    {
        var strategies = other.Maps.ToDictionary(m => m.Map, m => m.Strategy, StringComparer.Ordinal);
        foreach (var map in _maps.Values)
        {
            var isPaxos = map.Guarantees.Strategy == Strategies.Paxos;
            var theirs = strategies.GetValueOrDefault(map.Name, isPaxos ? Strategies.Paxos : "not configured");
            if (theirs == map.Guarantees.Strategy)
            {
                _different.Remove((map.Name, node));
            }
            else if (_different.TryAdd((map.Name, node), $"akka.consensus.maps.{map.Name}.strategy is {map.Guarantees.Strategy} here, and "
                + $"{theirs} at {node}. It must be the same on every node."))
            {
                _log.Error(_different[(map.Name, node)]);
            }

            map.Unusable = _different.Where(d => d.Key.Map == map.Name).Select(d => d.Value).FirstOrDefault();
        }

        if (!_different.Keys.Any(d => d.Node == node))
            _same.Add(node);
    }
}
