using Akka.Consensus.Client;

namespace Akka.Consensus.Cli;

/// <summary>How tables and JSON show health.</summary>
internal static class HealthWords
{
    /// <summary>One word, so that scripts can split a row at its spaces.</summary>
    public static string Of(MemberHealth health) => health switch
    {
        MemberHealth.Healthy => "healthy",
        MemberHealth.Silent => "silent",
        MemberHealth.NotAdmitted => "not-admitted",
        MemberHealth.NotVoting => "not-voting",
        MemberHealth.NotApplying => "not-applying",
        _ => "unknown",
    };

    /// <summary>The line below a table of members.</summary>
    public static string Tolerance(int failures) => $"Tolerance: {HealthReading.Tolerance(failures)}";
}
