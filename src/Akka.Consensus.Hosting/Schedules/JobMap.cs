using Akka.Consensus.Client;
using Akka.Consensus.Names;
using Akka.Consensus.Replication;
using Akka.Consensus.Replication.Paxos;

namespace Akka.Consensus.Hosting.Schedules;

/// <summary>What all scheduled jobs of a host share. One instance of the map lets their watches share one query. Thread-safe.</summary>
internal sealed class JobMap
{
    // Thousands of jobs may start, or be due, together. Their calls would time out behind each other, and crowd out the application's.
    private const int MaxCalls = 32;

    /// <exception cref="NotSupportedException">The locks are a substitute.</exception>
    public JobMap(IReplicatedLocks locks)
    {
        var client = (locks as ReplicatedLocks)?.Client ?? throw new NotSupportedException("A scheduled job needs this library's own "
            + "IReplicatedLocks. In a test, use development mode or the TestKit, or call the worker's RunAsync yourself.");
        Map = new PaxosMap(new(client, client.Settings.RequestTimeout, version: 1), MapSettings.Undeclared(ScheduleName.Map), near: null);
        Calls = new ConcurrencyLimit(client.Runtime, MaxCalls);
    }

    public IReplicatedMap Map { get; }

    public ConcurrencyLimit Calls { get; }
}
