using Akka.Consensus.Core;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Maps;
using Google.Protobuf;

namespace Akka.Consensus.Simulation.Tables;

/// <summary>One link of a <see cref="Chain"/>: its position, counted from 1, and its number.</summary>
internal readonly record struct Link(long Place, long Number)
{
    /// <summary>As bytes.</summary>
    public ReadOnlyMemory<byte> Write() => new[] { Place, Number }.SelectMany(BitConverter.GetBytes).ToArray();

    /// <summary>From bytes.</summary>
    public static Link Read(ReadOnlyMemory<byte> bytes) =>
        new(BitConverter.ToInt64(bytes.Span), BitConverter.ToInt64(bytes.Span[sizeof(long)..]));
}

/// <summary>
/// An application state machine: each command appends its number to a chain, and returns the previous link. So the answers alone show
/// whether a command was applied twice or not at all. The chain is stored in the state machine of the Paxos map: each link is a
/// compare-and-set, and its position is the version.
/// </summary>
internal sealed class Chain : IApplicationStateMachine
{
    /// <summary>The name of the state machine. The sample messages use the same name for everything.</summary>
    public const string Name = "n1";

    private static readonly byte[] Get = new MapQuery { Key = Name }.ToByteArray();

    private readonly MapStateMachine _map = new();

    /// <summary>The registration of the state machine on a node.</summary>
    public static IReadOnlyList<RegisteredStateMachine> Registered { get; } = [new(Name, Name, () => new Chain())];

    /// <summary>Combines the chain with another state machine in one log.</summary>
    public static StateMachineTable Beside(IRequestStateMachine other) => new(other, Registered, (_, _) => { });

    /// <summary>The command that adds a number.</summary>
    public static ApplyCommand Add(long number) => new(Name, new Value(BitConverter.GetBytes(number)));

    /// <summary>Whether the command for a number makes the state machine throw.</summary>
    public static bool IsRefused(long number) => number % 8 == 0;

    public ReadOnlyMemory<byte> Apply(ReadOnlyMemory<byte> command)
    {
        var (before, number) = (Last(), BitConverter.ToInt64(command.Span));
        if (IsRefused(number))
            throw new ArgumentException("a number that is refused");
        _map.Apply(new MapCommand
        {
            Reads = { new MapRead { Key = Name, Version = before.Place } },
            Writes = { new MapWrite { Key = Name, Value = ByteString.CopyFrom(BitConverter.GetBytes(number)) } },
        }.ToByteArray());
        return before.Write();
    }

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => Last().Write();

    public ReadOnlyMemory<byte> Save() => _map.Save();

    public void Restore(ReadOnlyMemory<byte> saved) => _map.Restore(saved);

    private Link Last() => MapAnswer.Parser.ParseFrom(_map.Query(Get).Span) is { Version: > 0 } found
        ? new Link(found.Version, BitConverter.ToInt64(found.Value.Span))
        : default;
}
