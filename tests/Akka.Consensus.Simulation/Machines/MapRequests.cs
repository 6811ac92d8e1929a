using Akka.Consensus.Core;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Maps;
using Google.Protobuf;
using QueryKind = Akka.Consensus.Maps.MapQuery.Types.Kind;
using WriteKind = Akka.Consensus.Maps.MapWrite.Types.Kind;

namespace Akka.Consensus.Simulation.Machines;

/// <summary>Draws commands and queries of every kind for the product's Paxos map.</summary>
/// <param name="random">The random numbers.</param>
/// <param name="present">The map as the log has left it, so that conditions hold and watches are in time, mostly.</param>
internal sealed class MapRequests(Prng random, Func<ReferenceMap> present)
{
    /// <summary>The name of the state machine.</summary>
    public const string Name = "map";

    private const int LongValue = 200;

    /// <summary>The product's map.</summary>
    public static RegisteredStateMachine Registered { get; } =
        new(Name, Name, () => new MachineAdapter(new MapStateMachine(), mark: null)) { Version = MapStateMachine.CompleteVersion };

    /// <summary>A command that no <see cref="TroubledMachine"/> can apply.</summary>
    public static Value Poison { get; } = PutOf("poison");

    /// <summary>A correct command whose fate differs between processes: see <see cref="Trouble.Uneven"/>.</summary>
    public static Value Heavy { get; } = PutOf("heavy");

    /// <summary>A command that no client sends.</summary>
    public static Value Stray { get; } = PutOf("stray");

    /// <summary>The version that a command needs.</summary>
    public static int VersionOf(ReadOnlyMemory<byte> command) =>
        MapCommand.Parser.ParseFrom(command.Span).Writes.All(w => w.Kind == WriteKind.Put) ? 1 : MapStateMachine.CompleteVersion;

    public ApplyCommand NextCommand()
    {
        var kind = random.Percent(35) ? WriteKind.Put : random.Pick(Enum.GetValues<WriteKind>());

        // The usual keys are overwritten long before a session ends.
        var key = kind == WriteKind.PutEphemeral && random.Percent(30) ? $"b/own/{random.Below(20)}" : Key();
        var command = new MapCommand { Writes = { Write(key, kind) }, KnowsFailures = true };
        if (kind <= WriteKind.Remove && random.Percent(30) && Key() is var other && other != key)
            command.Writes.Add(Write(other, random.Pick([WriteKind.Put, WriteKind.Remove])));
        if (random.Percent(30))
            command.Reads.Add(new MapRead { Key = key, Version = present().Entries.GetValueOrDefault(key)?.Version ?? 0 });
        var bytes = command.ToByteArray();
        return new ApplyCommand(new MachineAddress(Name, VersionOf(bytes)).ToString(), new Value(bytes));
    }

    public StateMachineQuery NextQuery(ClientId client, long id)
    {
        var kind = random.Pick(Enum.GetValues<QueryKind>());
        var query = new MapQuery
        {
            Kind = kind,
            Key = kind is QueryKind.Get or QueryKind.ChangesOfKey ? Key() : random.Pick(["", "a/", "b/"]),
            AfterKey = random.Percent(50) ? "" : Key(),
            Count = (int)random.Between(1, 6),
            AfterVersion = Math.Max(0, present().Position - random.Between(0, 12)),
        };
        var address = new MachineAddress(Name, kind == QueryKind.Get ? 1 : MapStateMachine.CompleteVersion);
        return new StateMachineQuery(client, id, address.ToString(), new Value(query.ToByteArray()), IsLinearizable: random.Percent(50));
    }

    private static Value PutOf(string key) =>
        new(new MapCommand { Writes = { new MapWrite { Key = key } }, KnowsFailures = true }.ToByteArray());

    private string Key() => $"{random.Pick(["a", "b"])}/{random.Below(12)}";

    private MapWrite Write(string key, WriteKind kind) => kind switch
    {
        WriteKind.Remove => new MapWrite { Key = key, Kind = kind },
        WriteKind.Increment => new MapWrite { Key = key, Kind = kind, Amount = random.Pick([1, 1, -3, long.MaxValue]) },
        _ => new MapWrite
        {
            Key = key,
            Kind = kind,
            Value = ByteString.CopyFromUtf8(random.Percent(50) ? $"{random.Below(100)}" : new string('v', LongValue)),
        },
    };
}
