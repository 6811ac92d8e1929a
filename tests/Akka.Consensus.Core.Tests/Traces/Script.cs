using Akka.Consensus.Simulation;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Core.Tests.Traces;

/// <summary>
/// A schedule by script: nothing happens because its time has come. What goes on within a process, and what a disk writes, happens as soon
/// as it is asked to; a disk that hangs writes when it is told to. Messages between processes are up to a <see cref="TraceNetwork"/>.
/// </summary>
internal sealed class Script(Action<Envelope> send) : Schedule
{
    private readonly Queue<DiskWrite> _writes = new();
    private readonly Queue<LocalEnvelope> _local = new();
    private readonly List<DiskWrite> _hanging = [];
    private readonly HashSet<Node> _hungDisks = [];

    /// <summary>Time passes.</summary>
    public void Pass(TimeSpan time) => Now += (long)time.TotalMicroseconds;

    /// <summary>What happens next of all that needs no asking; null for nothing.</summary>
    public (Node Node, ScheduledEvent ScheduledEvent)? Next() =>
        _writes.TryDequeue(out var write) ? (write.Node, write) : _local.TryDequeue(out var message) ? (message.Node, message) : null;

    public bool Hangs(Node node) => _hungDisks.Contains(node);

    /// <summary>What this disk is asked to write waits from now on.</summary>
    public void Hang(Node node) => _hungDisks.Add(node);

    /// <summary>This disk hangs no more.</summary>
    public void Heal(Node node) => _hungDisks.Remove(node);

    /// <summary>This disk writes all that waits now. What that gives rise to waits again if it still hangs.</summary>
    public void Write(Node node)
    {
        foreach (var role in node.Roles)
            role.Disk.Unhang();
        foreach (var write in _hanging.FindAll(w => w.Node == node))
        {
            _hanging.Remove(write);
            _writes.Enqueue(write);
        }
    }

    /// <inheritdoc/>
    protected override void Add(long time, object what)
    {
        switch (what)
        {
            case Envelope envelope:
                send(envelope);
                break;
            case LocalEnvelope message:
                _local.Enqueue(message);
                break;
            case DiskWrite write when Hangs(write.Node):
                _hanging.Add(write);
                break;
            case DiskWrite write:
                _writes.Enqueue(write);
                break;
        }
    }
}
