using Akka.Consensus.Checkers.Transactions;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Entities;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Transactions.Requests;

/// <summary>
/// The shell around the <see cref="CommandScheduler{TState}"/> of one instance of an entity. Unlike the actor, it also handles the messages
/// of transactions during a command's write, which only adds executions.
/// </summary>
internal sealed class EntityCommands(RoleHost host, EntityCore<WriteHistory> entity, CommandScheduler<WriteHistory> scheduler,
    Dictionary<string, TransactionCall> history)
{
    // Null marks the end of a turn.
    private readonly Queue<Command?> _mailbox = [];
    private readonly int _incarnation = host.Incarnation;
    private bool _isStoring;
    private bool _isScheduled;

    public IEnumerable<Command> Pending => _mailbox.OfType<Command>();

    public bool IsWaiting => scheduler.IsWaiting;

    private World World => host.Node.World;

    private bool HasWork => scheduler.IsWaiting ? scheduler.IsTurnDue(host.Node.Now) : _mailbox.Count > 0 && !_isStoring;

    /// <summary>The simulated journal takes only the core's types, so a <see cref="Changed"/> carries the application's event.</summary>
    public static WriteHistory Apply(WriteHistory state, object stored) =>
        state.Write(new($"{((Changed)stored).Operation.Content}"), new Access(((Changed)stored).Operation.Manifest));

    public void Submit(Command command)
    {
        _mailbox.Enqueue(command);
        Continue();
    }

    public void Continue()
    {
        if (_isScheduled || !HasWork)
            return;
        _isScheduled = true;
        World.Schedule.After(1, () => host.Node.Run(() =>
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
        if (scheduler.TryBeginTurn(now))
        {
            _mailbox.Enqueue(null);
        }
        else if (_mailbox.Peek() is null)
        {
            _mailbox.Dequeue();
            scheduler.EndTurn(now, effects);
        }
        else if (scheduler.MayRun)
        {
            Run(_mailbox.Dequeue()!, effects);
        }
        else if (scheduler.FindRefusal() is not null)
        {
            _mailbox.Dequeue();
            World.Probes.Hit(RequestProbe.CommandWasRefused);
        }
        else
        {
            scheduler.Wait(now);
            World.Probes.Hit(RequestProbe.CommandWaited);
        }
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

    /// <summary>Without a write, it stands for a handler that says no.</summary>
    internal sealed record Command(string Id, Access Access, long Start);

    internal sealed record Stored(TransactionCall Call) : IOutcome;
}
