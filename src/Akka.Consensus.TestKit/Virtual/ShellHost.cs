using Akka.Consensus.Actors;
using Akka.Consensus.Client;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Authorization;
using Akka.Consensus.Locks.Session;
using Akka.Consensus.Serialization;
using Akka.Consensus.Simulation.Kit;
using Akka.Event;

namespace Akka.Consensus.TestKit.Virtual;

/// <summary>Runs the shell of a client in a simulated process, as its actor does in a real one.</summary>
internal sealed class ShellHost : ILockClientHost, IRecipient
{
    private readonly SimulationRun _run;
    private readonly Life _life;
    private readonly IClientShell _shell;
    private readonly DataStory _story;
    private bool _isTickDue;

    public ShellHost(SimulationRun run, Life life, Func<ShellHost, IClientShell> create)
    {
        (_run, _life, Log) = (run, life, run.Timeline.LogOf(life.Process.Name));
        _story = new DataStory(run, life.Process.Name);
        _shell = create(this);
        run.Voters.Group.Add(_shell.Address, this);
    }

    public ILoggingAdapter Log { get; }

    public NodeId? LocalLearner => null;

    public Process Process => _life.Process;

    public int ProcessIncarnation => 0;

    public void Post(object message)
    {
        _story.Follow(message);
        if (message is not Packet)
            _run.Idle.ExpectAnswer(_life, ResultOf(message));
        _life.Enqueue(() => Receive(message));
    }

    public void Send(RoleAddress target, Packet packet)
    {
        var group = _run.Voters.Group;
        var voter = group.Find(target) ?? group.Role(target with { Name = _run.World.Random.Pick(_run.Voters.Nodes).Name });
        group.Transmit(Process, voter, _shell.Address, Origin.AMember, packet.Message);
    }

    public void Take(Simulation.Kit.Envelope envelope)
    {
        if (!_life.IsOver && !_life.Process.Loses(envelope.Message))
            Post(new Packet(envelope.Sender, envelope.Message));
    }

    private static Task? ResultOf(object message) => message switch
    {
        QueryCall { Query.MayWait: true } => null,
        QuestionCall call => call.Result.Task,
        ApplyCall call => call.Result.Task,
        RequestCall call => call.Result.Task,
        _ => null,
    };

    private void Receive(object message)
    {
        _isTickDue &= message is not Tick;
        _shell.Receive(message);
        if (_isTickDue || _shell.IsIdle)
            return;
        _isTickDue = true;
        _life.SetDeadline(_run.Settings.Consensus.ClientTick, () => Receive(Tick.Instance), isCancelled: () => false);
    }
}
