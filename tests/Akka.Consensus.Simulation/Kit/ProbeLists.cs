namespace Akka.Consensus.Simulation.Kit;

/// <summary>Lists the probes that a campaign must hit.</summary>
internal static class ProbeLists
{
    extension(Probes)
    {
        /// <summary>All probes of an enumeration.</summary>
        public static IEnumerable<Enum> Of<TProbe>()
            where TProbe : struct, Enum => Enum.GetValues<TProbe>().Cast<Enum>();
    }
}
