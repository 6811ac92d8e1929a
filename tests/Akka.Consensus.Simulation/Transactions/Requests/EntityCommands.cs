using Akka.Consensus.Checkers.Transactions;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Entities;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Transactions.Requests;

/// <summary>
/// The shell around the <see cref="MessageGate{TState}"/> of one instance of an entity. Unlike the actor, it also handles the messages of
/// transactions during a command's write, and between two returned messages, which only adds executions.
/// </summary>
internal sealed class EntityCommands(RoleHost host, EntityCore<WriteHistory> entity, MessageGate<WriteHistory> gate,
    Dictionary<string, TransactionCall> history)
{
    private readonly List<object> _mailbox = [];
    private readonly List<Message> _unhandled = [];
    private readonly List<Command> _unanswered = [];
    private readonly int _incarnation = host.Incarnation;
    private bool _isStoring;
    private bool _isScheduled;

    public IEnumerable<Message> Pending => _unanswered.Concat(_unhandled);

    public bool IsWaiting => gate.HasCommands;

    private World World => host.Node.World;

    private bool HasWork => !_isStoring && (_mailbox.Count > 0 || gate.IsDue(host.Node.Now));

    /// <summary>The simulated journal takes only the core's types, so a <see cref="Changed"/> carries the application's event.</summary>
    public static WriteHistory Apply(WriteHistory state, object stored) =>
        state.Write(new($"{((Changed)stored).Operation.Content}"), new Access(((Changed)stored).Operation.Manifest));

    public void Submit(Message message)
    {
        _mailbox.Add(message);
        _unhandled.Add(message);
        Continue();
    }

    public void Continue()
    {
        if (_isScheduled || !HasWork)
            return;
        _isScheduled = true;

        // The actor's signal for a release passes its mailbox, so other messages may come first.
        World.Schedule.After(_mailbox.Count > 0 ? 1 : Schedule.Second / 200, () => host.Node.Run(() =>
        {
            _isScheduled = false;
            if (host.Incarnation == _incarnation && HasWork)
                host.Call<IRole>((_, now, effects) => Step(now, effects));
        }));
    }

    public void OnStored(Stored stored)
    {
        _isStoring = false;
        entity.Written(id: null);
        Reply(stored.Call);
        Continue();
    }

    private void Step(TimeSpan now, Effects effects)
    {
        if (_mailbox.Count == 0)
        {
            _mailbox.AddRange(gate.Release(now, this).Select(arrival => arrival.Message));
            return;
        }

        var next = _mailbox[0];
        _mailbox.RemoveAt(0);
        if (next is WaitingCommand waiting)
        {
            Submit(now, waiting.Command, effects);
            return;
        }

        var arrival = gate.Register(next, this, isStop: false);
        if (!gate.MayPass(arrival))
        {
            World.Probes.Hit(RequestProbe.MessageWaited);
            gate.TryHold(arrival);
        }
        else if (next is TurnEnded ended)
        {
            entity.Receive(now, default, ended, effects);
        }
        else
        {
            Handle(now, (Message)next, effects);
        }
    }

    private void Handle(TimeSpan now, Message message, Effects effects)
    {
        if (!ReferenceEquals(_unhandled[0], message))
            World.Violate(EarlyReads.Oracle, $"{message.Id} overtakes {_unhandled[0].Id} at {host.Name}");
        _unhandled.Remove(message);
        if (message is Query query)
        {
            query.Read(entity.State);
            return;
        }

        _unanswered.Add((Command)message);
        Submit(now, (Command)message, effects);
    }

    private void Submit(TimeSpan now, Command command, Effects effects)
    {
        if (gate.MayRunCommand)
        {
            Run(command, effects);
        }
        else if (gate.HoldCommand(now, new Arrival(new WaitingCommand(command), this), hasSender: true) is null)
        {
            World.Probes.Hit(RequestProbe.CommandWaited);
            return;
        }
        else
        {
            World.Probes.Hit(RequestProbe.CommandWasRefused);
        }

        _unanswered.Remove(command);
    }

    private void Run(Command command, Effects effects)
    {
        var (id, access, start) = command;
        var reads = access.Keys.Select(Qualify).Zip(Access.VersionsIn(entity.State.Read(new(id), access))).ToDictionary();
        var call = new TransactionCall(id, start, double.PositiveInfinity, IsCommitted: null, [.. access.Written.Select(Qualify)], reads);
        history[id] = call;
        World.Trace.Note(host.Name, $"runs the command {id} on {access.Letters}");
        if (!access.IsWrite)
        {
            Reply(call);
            return;
        }

        var stored = new Changed(new Operation(1, access.Letters, Value.Of(id)));
        entity.AddEvents([stored]);
        _isStoring = true;
        effects.Persist(stored);
        effects.TellWhenDurable(new Stored(call));
    }

    private string Qualify(string key) => $"{host.Address.Name}.{key}";

    private void Reply(TransactionCall call) => history[call.Id] = call with { End = World.Schedule.Now, IsCommitted = true };

    internal abstract record Message(string Id, long Start);

    internal sealed record Query(string Id, long Start, Action<WriteHistory> Read) : Message(Id, Start);

    /// <summary>Without a write, it stands for a handler that says no.</summary>
    internal sealed record Command(string Id, Access Access, long Start) : Message(Id, Start);

    internal sealed record Stored(TransactionCall Call) : IOutcome;

    private sealed record WaitingCommand(Command Command);
}
