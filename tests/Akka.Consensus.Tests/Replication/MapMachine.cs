using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Maps;
using Google.Protobuf;

namespace Akka.Consensus.Tests.Replication;

/// <summary>Calls the state machine of a Paxos map as a voter does. Writes and queries may be concurrent.</summary>
internal sealed class MapMachine
{
    private readonly Lock _gate = new();
    private MapStateMachine _machine = new();

    public int Version { get; set; } = MapStateMachine.CompleteVersion;

    public long Limit { get; set; } = long.MaxValue;

    public static MapWrite Put(string key, string value, MapWrite.Types.Kind kind = MapWrite.Types.Kind.Put) =>
        new() { Key = key, Value = ByteString.CopyFromUtf8(value), Kind = kind };

    public static MapWrite Remove(string key) => new() { Key = key, Kind = MapWrite.Types.Kind.Remove };

    public static MapWrite Increment(string key, long amount) => new() { Key = key, Kind = MapWrite.Types.Kind.Increment, Amount = amount };

    /// <summary>The state machine, ready for a call.</summary>
    public MapStateMachine For(long session = 1)
    {
        _machine.VersionInEffect = Version;
        _machine.Context = new CallContext(new MachineTerms(Version, "", Limit), Session: new SessionId(session));
        return _machine;
    }

    public MapResult Write(params MapWrite[] writes) => Apply(new MapCommand { Writes = { writes }, KnowsFailures = true });

    public MapResult Apply(MapCommand command, long session = 1)
    {
        using var scope = _gate.EnterScope();
        return MapResult.Parser.ParseFrom(For(session).Apply(command.ToByteArray()).Span);
    }

    public MapAnswer Query(MapQuery query)
    {
        using var scope = _gate.EnterScope();
        var answer = For().Query(query.ToByteArray());
        Xunit.Assert.InRange(answer.Length, 0, StateMachineLimits.MaxBytes);
        return MapAnswer.Parser.ParseFrom(answer.Span);
    }

    public MapAnswer Get(string key) => Query(new MapQuery { Key = key });

    public MapAnswer ChangesAfter(long version, string prefix = "") =>
        Query(new MapQuery { Kind = MapQuery.Types.Kind.ChangesOfPrefix, Key = prefix, AfterVersion = version });

    /// <summary>Continues with a new state machine that has restored this one's state.</summary>
    public void Restart()
    {
        var saved = For().Save();
        _machine = new MapStateMachine();
        For().Restore(saved);
    }
}
