using Akka.Actor;

namespace Akka.Consensus.Cli;

/// <summary>This process as a client of a cluster.</summary>
internal interface IConnection : IAsyncDisposable
{
    /// <summary>The contacts, and the voters that they or the database have named.</summary>
    IReadOnlyList<Address> Nodes { get; }

    /// <summary>Why a contact does not answer, for a person; null if it does.</summary>
    string? FindProblem(Address contact);
}
