namespace Akka.Consensus.Core.StateMachines;

/// <summary>Answers operators' requests on the leader. A skip takes several entries: see <see cref="SkipCoordinator"/>.</summary>
internal static class MachineRequests
{
    /// <summary>The answer to a request that has begun or cannot begin yet; null if it is to begin now.</summary>
    public static IReply? FindProgress(ManageMachine request, MachineTerm term, MachineReport own)
    {
        var isRetired = own.Condition == StateMachineCondition.Retired;
        if (own.Load.Handled == request.Request || (isRetired && request.Action == MachineAction.Retire))
            return new MachineManaged(request.Number, IsDone: true);
        if (term.Request == request.Request || (own.VersionInEffect == 0 && !isRetired))
            return new MachineManaged(request.Number, IsDone: false);
        if (term.Refused is var (refused, reason) && refused == request.Request)
            return new RequestRefused(request.Number, reason);
        return isRetired ? new RequestRefused(request.Number, $"The state machine '{request.Name}' is retired.") : null;
    }

    /// <summary>Proposes a retirement or a repair.</summary>
    public static IReply Begin(ManageMachine request, MachineTerm term, VoterReports reports, Func<Command, bool> propose)
    {
        MachineCommand? command = request.Action == MachineAction.Retire ? new RetireMachine(request.Name) : PlanRepair(request, reports);
        if (command is null)
        {
            return new RequestRefused(request.Number, request.Source is null
                ? $"No majority of the voters has reported the same state for '{request.Name}'. Choose the voter to copy from with --from."
                : $"{request.Source} is not a member with a saved state of '{request.Name}'. "
                  + "Run `akka-consensus state-machines` to list them.");
        }

        if (propose(command with { Request = request.Request }))
            term.Request = request.Request;
        return new MachineManaged(request.Number, IsDone: false);
    }

    private static RepairMachine? PlanRepair(ManageMachine request, VoterReports reports)
    {
        var source = request.Source is { } node ? reports.OfMembers.FirstOrDefault(r => r.Node == node) : reports.FindMajority();
        return source is { Digest: { } digest } ? new RepairMachine(request.Name, source.Node, source.Checked, digest) : null;
    }
}
