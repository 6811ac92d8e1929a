using System.Text;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Names;

/// <summary>The names of a scheduled job's lock, and of its keys in the map of all jobs.</summary>
/// <remarks>Replicas of different releases share these, so they must never change.</remarks>
/// <param name="Job">The job's name.</param>
internal readonly record struct ScheduleName(string Job)
{
    public const string Prefix = "akka.consensus.schedules/";
    public const string Map = "akka-consensus-schedules";
    public const string RecordPrefix = "jobs/";

    private const int MaxBytes = 256;

    public static string Rule => $"The name of a scheduled job must have 1 to {MaxBytes} bytes of UTF-8.";

    public string Lock => Prefix + Job;

    public string Record => RecordPrefix + Job;

    /// <summary>The key that exists from an operator's request for a run until that run begins.</summary>
    public string Request => $"requests/{Job}";

    public static bool IsValid(string name) => ResourceName.IsValid(name) && Encoding.UTF8.GetByteCount(name) <= MaxBytes;

    /// <exception cref="ArgumentException">The name is invalid.</exception>
    public static ScheduleName Checked(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        return IsValid(name) ? new ScheduleName(name) : throw new ArgumentException(Rule, nameof(name));
    }

    public static bool IsReserved(string lockName) => lockName.StartsWith(Prefix, StringComparison.Ordinal);
}
