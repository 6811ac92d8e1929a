using System.Runtime.Serialization;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Maps;
using Akka.Consensus.Replication.Serialization;
using Akka.Consensus.Replication.Wire;
using Akka.Consensus.Serialization;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Proto = Akka.Consensus.Serialization.Proto;

namespace Akka.Consensus.Simulation.Wire;

/// <summary>Code that reads bytes from other processes.</summary>
/// <param name="Name">The kind of input.</param>
/// <param name="Read">Reads an input, as the product does.</param>
/// <param name="Refusal">The exception type for invalid input.</param>
/// <param name="Inputs">Valid or nearly valid inputs.</param>
internal sealed record FuzzTarget(string Name, Action<byte[]> Read, Type Refusal, IReadOnlyList<byte[]> Inputs)
{
    // Longer inputs mostly consist of one long string.
    private const int Longest = 2048;

    /// <summary>
    /// All that the two serializers parse, the content of sealed packets, and the state in a fetched snapshot. That includes events,
    /// because a peer chooses the manifest. Packets are first.
    /// </summary>
    public static IReadOnlyList<FuzzTarget> All()
    {
        return
        [
            new("Packet", ReadPacket, typeof(SerializationException), SamplesOf(Proto.Packet.Descriptor)),
            Of(Proto.PublishedLockEvents.Parser, PublishedMapping.FromProto),
            Of(Proto.HoldLocks.Parser, DemandMapping.FromProto),
            Of(Proto.FencingMessage.Parser, message => FencingMapping.FromProto(message, payload => payload)),
            new("SealedPacket", bytes => MessageCodec.ReadWithReceiver(bytes), typeof(SerializationException),
                SamplesOf(Proto.SealedPacket.Descriptor)),
            new("state", ReadState, typeof(InvariantException), States()),
            new("copy", bytes => StateMachineTable.FindCopy(new Snapshot(default, default, bytes, default), Chain.Name),
                typeof(InvariantException), States()),
            Of(Proto.LatencyReport.Parser, LatencyReport.FromProto),
            new("Event", bytes => MessageCodec.ReadEvent(bytes), typeof(SerializationException), SamplesOf(Proto.Event.Descriptor)),
            OfMaps("L1", MapMessage.Descriptor), OfMaps("E1", MapEvent.Descriptor), OfMaps("C1", MapCommand.Descriptor),
            OfMaps("S1", SavedMap.Descriptor), OfMaps("V1", MergedEntry.Descriptor), OfMaps("A1", AdminRequest.Descriptor),
            OfMaps("R1", AdminReply.Descriptor),
        ];
    }

    private static FuzzTarget OfMaps(string manifest, MessageDescriptor kind) =>
        new(kind.Name, bytes => ReplicationSerializer.Read(bytes, manifest, key: null), typeof(SerializationException), SamplesOf(kind));

    private static FuzzTarget Of<T>(MessageParser<T> parser, Func<T, object> map)
        where T : class, Google.Protobuf.IMessage<T>, new()
    {
        var kind = new T().Descriptor;
        return new(kind.Name, bytes => map(MessageCodec.Read(parser, bytes)), typeof(SerializationException), SamplesOf(kind));
    }

    /// <summary>Checks that a packet that was read survives a round trip unchanged.</summary>
    private static void ReadPacket(byte[] bytes)
    {
        var written = MessageCodec.Write(MessageCodec.ReadPacket(bytes));
        if (!MessageCodec.Write(MessageCodec.ReadPacket(written)).AsSpan().SequenceEqual(written))
            throw new InvalidDataException("what was written was read as something else");
    }

    /// <summary>An application state machine in the snapshot may not be registered, or may refuse the saved state.</summary>
    private static void ReadState(byte[] bytes)
    {
        try
        {
            NewTable().Read(new StateReader(bytes));
        }
        catch (CannotApplyException refusal)
        {
            throw new InvariantException(refusal.Message);
        }
    }

    private static List<byte[]> SamplesOf(MessageDescriptor kind)
    {
        var samples = new List<byte[]>();
        foreach (var sample in Samples.Of(kind))
        {
            samples.Add(sample.ToByteArray());
            samples.AddRange(Extremes.UpTo(Longest - 1, sample).Select(e => e.Message.ToByteArray()));
        }

        return samples;
    }

    /// <summary>Snapshots of a table after a growing sequence of all kinds of commands.</summary>
    private static List<byte[]> States()
    {
        var (table, effects, index) = (NewTable(), new Effects(), 0L);
        var states = new List<byte[]>();
        table.Apply(new LogIndex(++index), new InstallStateMachine(Chain.Name, Chain.Name), effects);
        for (var client = 1; client <= 4; client++)
        {
            var secret = new ClientSecret((ulong)client, 1);
            var session = new SessionId(++index);
            table.Apply(new LogIndex(index), new OpenSession(new ClientId($"c{client}"), 1, TimeSpan.FromSeconds(9)) { Secret = secret },
                effects);
            Request[] requests =
            [
                new Acquire("all", Waits: true) { Value = "v" },
                    new Acquire("part", Waits: true) { Mode = LockMode.Shared, Delay = TimeSpan.FromSeconds(1) },
                new Acquire("both", Waits: true) { OwnerId = 7, Others = [new LockDemand("other")] }, new Acquire("all", Waits: false),
                new ForceRelease("part", new FencingToken(3), "me"), new CancelAcquire("all", 1),
                    new Release("both", 3, new FencingToken(4)) { Note = "n" },
                Chain.Add(client), Chain.Add(8),
            ];
            for (var i = 0; i < requests.Length; i++)
                table.Apply(new LogIndex(++index), new SessionRequest(session, i + 1, 0, requests[i]) { Secret = secret }, effects);
            if (client == 2)
                table.Apply(new LogIndex(++index), new CheckMachine(Chain.Name, new MachineTerms(Version: 1, "", Limit: 1000)), effects);
            if (client == 3)
                table.Apply(new LogIndex(++index), new ExpireSession(session), effects);
            Save(table.Machines);
            var writer = new StateWriter();
            table.Write(writer);
            states.Add(writer.ToArray());
        }

        return states;
    }

    /// <summary>Lets a lane save the state that it has taken over. There is no snapshot before that.</summary>
    private static void Save(StateMachineTable table)
    {
        if (table.Machines[Chain.Name].Lane is not { IsUnsaved: true } lane)
            return;
        var jobs = new Effects();
        lane.Proceed(TimeSpan.Zero, skipped: null, jobs);
        lane.Receive(TimeSpan.Zero, (Batch)((Job)jobs.Items[^1].Message!).Run());
        lane.TakeEnded(TimeSpan.Zero);
        lane.Saver.Proceed(TimeSpan.Zero, turn: 0, bytes: 0, jobs);
        lane.Receive(TimeSpan.Zero, (SaveEnded)((Job)jobs.Items[^1].Message!).Run(), mayCompact: true);
    }

    private static SessionTable NewTable() => new(Chain.Beside(new LockTable(TableLimits.Standard)));
}
