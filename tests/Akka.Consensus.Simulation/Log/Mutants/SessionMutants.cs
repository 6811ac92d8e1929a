using Akka.Consensus.Actors;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Simulation.Log.Mutants;

/// <summary>Executes any client's requests for a session.</summary>
internal sealed class SessionOfAnybody : LogCores
{
    public override SessionTable NewTable(TableLimits limits, NodeMachines machines) => new Wrong(NewRequests(limits, machines));

    private sealed class Wrong(IRequestStateMachine requests) : SessionTable(requests)
    {
        protected override bool MayUse(ClientSecret secret, ClientSecret shown) => true;
    }
}

/// <summary>Omits lost locks from the history.</summary>
internal sealed class LossesNotTold : LogCores
{
    public override LockTable NewLocks(TableLimits limits) => new Wrong(limits);

    private sealed class Wrong(TableLimits limits) : LockTable(limits)
    {
        protected override bool IsRecorded(LockEventKind kind) => kind != LockEventKind.Lost;
    }
}

/// <summary>Lets anybody keep a session alive.</summary>
internal sealed class SessionKeptByAnybody : LogCores
{
    public override SessionMonitor NewMonitor() => new Wrong();

    private sealed class Wrong : SessionMonitor
    {
        protected override bool MayKeepAlive(ClientSecret secret, ClientSecret shown) => true;
    }
}
