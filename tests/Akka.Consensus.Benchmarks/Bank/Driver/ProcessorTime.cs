namespace Akka.Consensus.Benchmarks.Bank.Driver;

internal static class ProcessorTime
{
    private const int MillisecondsPerTick = 10;

    /// <summary>The time of a process and of its ended children, which .NET leaves out. PostgreSQL has a child for each session.</summary>
    public static long Milliseconds(int processId)
    {
        try
        {
            // utime, stime, cutime and cstime are the fields 14 to 17. The name, field 2, may contain spaces.
            var stat = File.ReadAllText($"/proc/{processId}/stat");
            return MillisecondsPerTick * stat[stat.LastIndexOf(')')..].Split(' ').Skip(12).Take(4).Sum(long.Parse);
        }
        catch (IOException)
        {
            // It has ended, so its parent has its time.
            return 0;
        }
    }
}
