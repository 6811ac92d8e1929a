using Akka.Consensus.Core.Leader;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Core.Tests.Traces;

/// <summary>Reports the actions of roles and their disk writes.</summary>
internal sealed class TracePrinter(TraceWorld world) : Observer
{
    private readonly TraceReport _report = world.Report;
    private readonly Dictionary<RoleHost, TraceNotes> _notes = [];
    private readonly HashSet<object> _held = new(ReferenceEqualityComparer.Instance);

    /// <summary>The leadership status of a node.</summary>
    public string LeaderStatusOf(RoleHost proposer) => _notes[proposer].LeaderStatus;

    public override void Received(RoleHost to, RoleAddress from, IMessage message)
    {
        var name = to.Node.Name;
        if (from.Name == name && TraceText.Of(message) is var text && world.Filter.Shows(name, name, message, text, DeliveryResult.Arrived))
            _report.Detail($"{name}>{name}", text);
    }

    public override void BecameDurable(RoleHost role, IEvent change) => _report.Detail(role.Node.Name, $"stores {TraceText.Of(change)}");

    public override void Delivered(RoleHost role, LogIndex index, Command command) =>
        _report.Detail(role.Node.Name, $"applies {index} {TraceText.Of(command)}");

    public override void Recovered(RoleHost role)
    {
        var isNew = role.Node.Roles.All(r => r.Disk.Durable.Count == 0);
        if (role.Core is LeaderRole proposer)
        {
            _notes[role] = new TraceNotes(_report, role.Node, proposer);
            if (!isNew)
            {
                var memory = TraceStates.Memory(world.Voter(role.Node.Name).AcceptorCore!);
                _report.Note(role.Node.Name, $"starts again: {memory} reserved={proposer.Proposer.ReservedRound}");
            }
        }
        else if (role.Core is Core.SinglePaxos.Acceptor && !isNew)
        {
            _report.Note(role.Node.Name, "starts again");
        }
    }

    public override void Stepped(RoleHost role)
    {
        if (_notes.TryGetValue(role, out var notes))
            notes.Take();
        var waiting = world.Shell.TakeWaiting(role);
        if (!world.Script.Hangs(role.Node))
            return;
        foreach (var (_, to, message, change, _, _) in waiting.Where(w => _held.Add(w.Event ?? (object)w.Message!)))
        {
            if (change is not null)
                _report.Detail(role.Node.Name, $"(waits for disk) stores {TraceText.Of(change)}");
            else if (to.Name != role.Node.Name)
                world.Network.Tell(role.Node.Name, to.Name, message!, DeliveryResult.Held);
        }
    }

    public override void Dying(RoleHost role)
    {
        foreach (var change in role.Disk.Waiting.Skip(role.Disk.Survivors ?? 0))
            _report.Note(role.Node.Name, $"loses {TraceText.Of(change)}");
    }
}
