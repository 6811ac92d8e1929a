namespace Akka.Consensus.Simulation.Downing;

/// <summary>Branches that runs should cover.</summary>
internal enum DowningProbe
{
    SessionHadExpired,
    EndOfADeadLinkWasDowned,
    NodeHadRestartedElsewhere,
    QuarantinedMemberDownedItself,
    LinkWasLeftUnresolved,
    SecondClusterWasFormed,
    ExitWasWitnessed,
}

internal static class DowningProbes
{
    /// <summary>The probes that the reason of a decision shows.</summary>
    public static IReadOnlyList<(string Words, DowningProbe Probe)> ByReason { get; } =
    [
        ("expired", DowningProbe.SessionHadExpired),
        ("cannot exchange", DowningProbe.EndOfADeadLinkWasDowned),
        ("restarted", DowningProbe.NodeHadRestartedElsewhere),
        ("quarantined", DowningProbe.QuarantinedMemberDownedItself),
        ("exited", DowningProbe.ExitWasWitnessed),
    ];
}
