using Akka.Consensus.Core;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Serialization;
using BenchmarkDotNet.Attributes;

namespace Akka.Consensus.Benchmarks.Micro;

/// <summary>The work that every voter does for each command.</summary>
[MemoryDiagnoser]
public class HotPaths
{
    private const int Batch = 64;

    private static readonly SessionId Session = new(1);
    private static readonly NodeId Leader = new("node-1");

    private readonly LockTable _locks = new(TableLimits.Standard);
    private readonly SessionTable _sessions;
    private readonly Effects _effects = new();
    private readonly Packet _accept;
    private readonly byte[] _bytes;
    private long _index;
    private long _sequence;

    public HotPaths()
    {
        _sessions = new SessionTable(_locks);
        Apply(new OpenSession(new ClientId("host/1/00000000"), 1, TimeSpan.FromSeconds(10)));
        Command[] entries = [.. Enumerable.Range(1, Batch).Select(i => new SessionRequest(Session, i, 0, new Acquire($"bench/{i}", true)))];
        _accept = new Packet(RoleAddress.Proposer(Leader),
            new Accept(new Ballot(1, Leader), default, Fingerprint.Empty, entries, default, default, default, 1));
        _bytes = MessageCodec.Write(_accept);
    }

    [Benchmark(OperationsPerInvoke = 2)]
    public void ApplyCommand()
    {
        Apply(new SessionRequest(Session, ++_sequence, _sequence - 1, new Acquire("bench", Waits: true)));
        var release = new Release("bench", _sequence, _locks.GrantOf(new RequestId(Session, _sequence))!.Token);
        Apply(new SessionRequest(Session, ++_sequence, _sequence - 1, release));
    }

    [Benchmark(OperationsPerInvoke = Batch)]
    public byte[] EncodeCommand() => MessageCodec.Write(_accept);

    [Benchmark(OperationsPerInvoke = Batch)]
    public object DecodeCommand() => MessageCodec.ReadPacket(_bytes);

    private void Apply(Command command)
    {
        _sessions.Apply(TimeSpan.Zero, new LogIndex(++_index), command, _effects);
        _sessions.FlushAnswers(_effects);
        _sessions.TakeChanges();
        _effects.Clear();
    }
}
