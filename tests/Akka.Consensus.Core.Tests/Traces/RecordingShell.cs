using Akka.Consensus.Core.Driver;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Core.Tests.Traces;

/// <summary>The product's driver, with a record of the events and messages that have had to wait for the disk.</summary>
internal sealed class RecordingShell : Shell
{
    private readonly List<(RoleHost Role, Effect Effect)> _waiting = [];

    public override RoleDriver NewDriver(RoleHost host, IRole core, Backlog backlog, JournalSweeper sweeper) =>
        new Recorder(host, core, backlog, sweeper, _waiting);

    /// <summary>The effects of a role that have begun to wait since the last call, in order.</summary>
    public List<Effect> TakeWaiting(RoleHost role)
    {
        var own = _waiting.FindAll(waiting => waiting.Role == role);
        _waiting.RemoveAll(waiting => waiting.Role == role);
        return own.ConvertAll(waiting => waiting.Effect);
    }

    private sealed class Recorder(RoleHost host, IRole core, Backlog backlog, JournalSweeper sweeper, List<(RoleHost, Effect)> waiting)
        : RoleDriver(host.Address, core, host, backlog, sweeper)
    {
        private readonly RoleHost _host = host;

        protected override void Execute(Effect effect)
        {
            base.Execute(effect);
            if (effect.Kind is EffectKind.Persist or EffectKind.SendWhenDurable && !_host.Disk.IsIdle)
                waiting.Add((_host, effect));
        }
    }
}
