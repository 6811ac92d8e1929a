using System.Diagnostics;
using Akka.Consensus.Core;
using Akka.Consensus.Telemetry;

namespace Akka.Consensus.Actors.Metrics;

/// <summary>Records the metrics of one role of a voter.</summary>
internal sealed class RoleMeter
{
    private readonly KeyValuePair<string, object?>[] _node;
    private readonly KeyValuePair<string, object?>[] _role;

    public RoleMeter(ConsensusSettings settings, string role)
    {
        _node = [ConsensusTelemetry.Group(settings.Group), new("node", settings.NodeId.Value)];
        _role = [.. _node, new("role", role)];
        NodeInstruments.LeaderChanges.Declare(_node);
        NodeInstruments.Refused.Declare(_node);
        NodeInstruments.Dropped.Declare(_role);
        NodeInstruments.JournalFailures.Declare(_role);
    }

    public void LeaderChanged() => NodeInstruments.LeaderChanges.Add(1, _node);

    /// <summary>Called before a message is sent. Counts refusals.</summary>
    public void Sending(IMessage message)
    {
        if (message is Overloaded)
            NodeInstruments.Refused.Add(1, _node);
    }

    public void Dropped() => NodeInstruments.Dropped.Add(1, _role);

    /// <summary>The timestamp of a write's start; 0 if no listener measures writes.</summary>
    public static long BeginWrite() => NodeInstruments.JournalWrites.Enabled ? Stopwatch.GetTimestamp() : 0;

    public void Written(long begun)
    {
        if (begun != 0)
            NodeInstruments.JournalWrites.Record(Stopwatch.GetElapsedTime(begun), _role);
    }

    public void WriteFailed() => NodeInstruments.JournalFailures.Add(1, _role);
}
