using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Dispatch.SysMsg;

namespace Akka.Consensus.TestKit.Virtual;

/// <summary>Runs each message as a step of the simulation, so a fault or another actor can come between any two.</summary>
internal sealed class TurnDispatcher : MessageDispatcher
{
    private readonly Life _life;
    private readonly RestartWindows _windows = new();

    private TurnDispatcher(Factory factory)
        : base(factory)
    {
        _life = ((VirtualScheduler)factory.Prerequisites.Scheduler).Life;
        (Id, Throughput) = (factory.Config.GetString("id"), 1);
    }

    public override void SystemDispatch(ActorCell cell, SystemMessage message)
    {
        if (message is Failed)
            _windows.Advance(cell, _life.Elapsed);
        base.SystemDispatch(cell, message);
    }

    protected override void ExecuteTask(IRunnable run) =>
        _life.Run.Work.Add(_life, run is Mailbox mailbox ? CellOf(mailbox)?.Self.Path : null, run.Run);

    /// <summary>There is no thread to stop.</summary>
    protected override void Shutdown()
    {
    }

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_Actor")]
    private static extern ActorCell? CellOf(Mailbox mailbox);

    /// <summary>Akka creates it by its name.</summary>
    internal sealed class Factory(Config config, IDispatcherPrerequisites prerequisites)
        : MessageDispatcherConfigurator(config, prerequisites)
    {
        private TurnDispatcher? _dispatcher;

        public override MessageDispatcher Dispatcher() => _dispatcher ??= new TurnDispatcher(this);
    }
}
