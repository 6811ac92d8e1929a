using Akka.Actor;
using Akka.Consensus.Locks.Direct;
using Akka.Consensus.Threads;
using Akka.Consensus.Tls;

namespace Akka.Consensus.Cli;

/// <summary>This process as a client of a cluster's locks. It starts much faster than a <see cref="ClusterConnection"/>.</summary>
internal sealed class DirectConnection : IConnection
{
    private readonly DirectClient _client;

    /// <summary>Starts the client. Only the first request shows whether the cluster can be reached.</summary>
    public DirectConnection(Access access, ClientTimes times)
    {
        var tls = access.Tls.IsEmpty ? access.Database?.Keys : TlsHandshake.Create(access.Tls, Failures.Warn, OwnThreads.Deadlines);
        tls?.Warn = Failures.Warn;
        _client = new DirectClient(access.Contacts, times.Settings with { Group = access.Group }, tls, Failures.Warn, access.Database);
        Locks = new ReplicatedLocks(_client.Session);
    }

    public IReplicatedLocks Locks { get; }

    public IReadOnlyList<Address> Nodes => _client.Nodes;

    public Locks.Session.SessionClient Session => _client.Session;

    /// <inheritdoc cref="DirectClient.StartRequests"/>
    public Client.RequestSender StartRequests() => _client.StartRequests();

    public string? FindProblem(Address contact) => _client.FindProblem(contact);

    /// <summary>Closes the session, which releases all its locks, and disconnects.</summary>
    public async ValueTask DisposeAsync()
    {
        await _client.Session.CloseAsync(ClientTimes.Shutdown);
        _client.Dispose();
        if (_client.Failure is { } failure)
            Failures.Warn($"The client has failed: {Failures.Describe(failure)}");
    }
}
