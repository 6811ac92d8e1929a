using System.CommandLine;

namespace Akka.Consensus.Cli;

/// <summary><c>partitions</c>: who runs the partitions of partitioned workers.</summary>
internal static class PartitionsCommand
{
    public static Command Create() => ContentionCommands.Create("partitions",
        "Show how many partitions each replica owns, and which are unowned.",
        (inspector, stop) => inspector.ReadAsync(PartitionedWork.ReadAsync, stop), PartitionedWork.Lines);
}
