using Akka.Consensus.Core;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Maps;
using Google.Protobuf;

namespace Akka.Consensus.Simulation.Machines;

/// <summary>
/// Applies the chosen log to a <see cref="ReferenceMap"/>, and keeps every state and every result. The product's session table decides
/// which commands count: M4 checks that one.
/// </summary>
internal sealed class MapHistory
{
    private readonly TableLimits _limits;
    private readonly List<Command> _log = [];
    private readonly HashSet<LogIndex> _skipped = [];
    private readonly List<ReferenceMap> _states = [];
    private readonly Dictionary<RequestId, Answer> _results = [];
    private readonly Model _model = new();
    private SessionTable _table;

    public MapHistory(TableLimits limits)
    {
        _limits = limits;
        _table = Begin();
    }

    /// <summary>The map after the last chosen entry.</summary>
    public ReferenceMap Present => _model.Map;

    /// <summary>The map's lane after the last chosen entry; null if it has none.</summary>
    public MachineLane? Lane => _table.Machines.Machines.GetValueOrDefault(MapRequests.Name)?.Lane;

    /// <summary>The map after the entry at an index.</summary>
    public ReferenceMap At(LogIndex index) => _states[(int)index.Value];

    /// <summary>The answer to a command for the map; null for another request.</summary>
    public Answer? ResultOf(RequestId request) => _results.GetValueOrDefault(request);

    /// <summary>Takes the next chosen entry. A skip changes the past.</summary>
    public void Add(Command entry)
    {
        _log.Add(entry);
        if (entry is SkipCommand skip && _skipped.Add(skip.Index))
            _table = Begin();
        while (_states.Count <= _log.Count)
            Apply(new LogIndex(_states.Count), _log[_states.Count - 1]);
    }

    /// <summary>A restored group keeps the log up to an index.</summary>
    public void TruncateAfter(LogIndex index)
    {
        var kept = _log[..(int)index.Value];
        _log.Clear();
        _skipped.Clear();
        _table = Begin();
        kept.ForEach(Add);
    }

    private SessionTable Begin()
    {
        _states.Clear();
        _results.Clear();
        _states.Add(_model.Map = ReferenceMap.Empty);
        IReadOnlyList<RegisteredStateMachine> registered = [.. Chain.Registered, MapRequests.Registered with { Create = () => _model }];
        return new SessionTable(new StateMachineTable(new LockTable(_limits), registered, (_, _) => { }, _skipped));
    }

    private void Apply(LogIndex index, Command entry)
    {
        var effects = new Effects();
        if (entry is not (SkipCommand or HoldCommand))
            _table.Apply(index, entry, effects);
        _table.Answer(effects);
        _table.ClearEvents();
        _states.Add(_model.Map = Present.Without(session => _table.Find(new SessionId(session)) is null, Lane?.Terms ?? MachineTerms.None));
        if (entry is not SessionRequest { Body: ApplyCommand apply } || MachineAddress.Parse(apply.StateMachine).Name != MapRequests.Name)
            return;
        foreach (var answer in effects.Items.Select(e => e.Message).OfType<SessionAnswers>().SelectMany(a => a.Items))
            _results.TryAdd(new RequestId(answer.Session, answer.Sequence), answer.Answer);
    }

    private sealed class Model : IApplicationStateMachine
    {
        private CallContext _context;

        public ReferenceMap Map { get; set; } = ReferenceMap.Empty;

        public T Within<T>(CallContext context, Func<T> call)
        {
            _context = context;
            return call();
        }

        public ReadOnlyMemory<byte> Apply(ReadOnlyMemory<byte> command)
        {
            if (command.Span.SequenceEqual(MapRequests.Poison.Bytes.Span))
                throw new ArgumentException("it can only be skipped", nameof(command));
            (Map, var result) = Map.Apply(MapCommand.Parser.ParseFrom(command.Span), _context);
            return result.ToByteArray();
        }

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => throw new NotSupportedException();

        public ReadOnlyMemory<byte> Save() => default;

        public void Restore(ReadOnlyMemory<byte> saved) => throw new NotSupportedException();
    }
}
