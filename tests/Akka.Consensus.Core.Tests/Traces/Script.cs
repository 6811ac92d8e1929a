using Akka.Consensus.Simulation;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Core.Tests.Traces;

/// <summary>
/// A scripted schedule: no event fires because its time has come. Local messages and disk writes complete at once, but a hung disk writes
/// only on command. A <see cref="TraceNetwork"/> handles messages between processes.
/// </summary>
internal sealed class Script(Action<Envelope> send) : Schedule
{
    private readonly Queue<DiskWrite> _writes = new();
    private readonly Queue<LocalEnvelope> _local = new();
    private readonly List<DiskWrite> _hanging = [];
    private readonly HashSet<Node> _hungDisks = [];

    /// <summary>Advances time.</summary>
    public void Pass(TimeSpan time) => Now += (long)time.TotalMicroseconds;

    /// <summary>The next event that runs without a command; null if there is none.</summary>
    public (Node Node, ScheduledEvent ScheduledEvent)? Next() =>
        _writes.TryDequeue(out var write) ? (write.Node, write) : _local.TryDequeue(out var message) ? (message.Node, message) : null;

    public bool Hangs(Node node) => _hungDisks.Contains(node);

    /// <summary>From now on, writes to this disk wait.</summary>
    public void Hang(Node node) => _hungDisks.Add(node);

    /// <summary>Ends the hang of this disk.</summary>
    public void Heal(Node node) => _hungDisks.Remove(node);

    /// <summary>Completes all waiting writes of this disk. If it still hangs, any follow-up writes wait again.</summary>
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
