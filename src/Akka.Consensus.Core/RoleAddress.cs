using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core;

/// <summary>The kinds of senders and receivers of messages.</summary>
internal enum Role
{
    /// <summary>The acceptor of the replicated log.</summary>
    Acceptor,

    /// <summary>The proposer of the replicated log. It leads when elected, and receives the messages of clients.</summary>
    Proposer,

    /// <summary>The learner of the replicated log. It applies the chosen entries and answers clients.</summary>
    Learner,

    /// <summary>A client in an application.</summary>
    Client,

    /// <summary>The acceptor of registers.</summary>
    RegisterAcceptor,

    /// <summary>The proposer of registers, which have no leader.</summary>
    RegisterProposer,

    /// <summary>The learner of registers.</summary>
    RegisterLearner,

    /// <summary>The acceptor of the participants' votes in transactions.</summary>
    CommitAcceptor,

    /// <summary>The coordinator of transactions.</summary>
    Coordinator,

    /// <summary>A participant in transactions: an actor of the application, identified by its path.</summary>
    Participant,
}

/// <summary>
/// The address of a role on a node, or of a client. It stays the same after a restart: the shell knows the present location.
/// </summary>
/// <param name="Role">The role.</param>
/// <param name="Name">The id of the node, or the name of the client.</param>
internal readonly record struct RoleAddress(Role Role, string Name)
{
    /// <summary>The node of the role. Meaningless for a client.</summary>
    public NodeId Node => new(Name);

    /// <summary>The acceptor of a node.</summary>
    public static RoleAddress Acceptor(NodeId node) => new(Role.Acceptor, node.Value);

    /// <summary>The proposer of a node.</summary>
    public static RoleAddress Proposer(NodeId node) => new(Role.Proposer, node.Value);

    /// <summary>The learner of a node.</summary>
    public static RoleAddress Learner(NodeId node) => new(Role.Learner, node.Value);

    /// <summary>A client.</summary>
    public static RoleAddress Client(ClientId client) => new(Role.Client, client.Value);

    public override string ToString() => $"{Role}({Name})";
}

/// <summary>The unique name of a client: one process, or one ActorSystem, during its lifetime. The client chooses the name.</summary>
/// <remarks>
/// A name made by <see cref="Of"/> ends with the digest of the client's secret. So only a client that knows the secret can use the name,
/// and every node can check that without knowing the client. Names are public: every client can ask who holds a lock.
/// </remarks>
internal readonly record struct ClientId(string Value)
{
    private const char BeforeDigest = '#';

    /// <summary>The largest number of characters. The name is sent with every lock that the client holds.</summary>
    public const int MaxLength = 128;

    /// <summary>Whether this is a valid name for a client.</summary>
    public bool IsSound => Value.Length > 0 && PlainText.IsValid(Value, MaxLength);

    /// <summary>Creates the name of a client that has a secret.</summary>
    public static ClientId Of(string name, ClientSecret secret) => new(name + BeforeDigest + secret.Digest());

    /// <summary>Whether this secret allows the use of the name. A name without a digest may be used by every client.</summary>
    public bool IsProvenBy(ClientSecret secret)
    {
        var end = Value.LastIndexOf(BeforeDigest);
        return end < 0 || Value.AsSpan(end + 1).SequenceEqual(secret.Digest());
    }

    public override string ToString() => Value;
}
