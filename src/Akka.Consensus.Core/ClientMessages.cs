namespace Akka.Consensus.Core;

/// <summary>A message from a client. A node that forwards it keeps the original sender.</summary>
internal abstract record ClientMessage(ClientId Client) : IMessage
{
    /// <summary>Whether a node has already forwarded the message. It is not forwarded again.</summary>
    public bool IsForwarded { get; init; }

    /// <summary>The client's secret. It proves that the client owns its name.</summary>
    public ClientSecret Secret { get; init; }

    /// <summary>Whether the secret proves the client's name.</summary>
    public bool IsProven => Client.IsProvenBy(Secret);

    /// <summary>Whether the message is proven, and within the limits for clients. Other messages are dropped without an answer.</summary>
    public virtual bool IsSound => Client.IsSound && IsProven;
}

/// <summary>A request that a client may repeat: every answer to it is equally valid.</summary>
/// <param name="Client">The client that asks.</param>
/// <param name="Number">The client's number for this request. A retry keeps it.</param>
internal abstract record NumberedRequest(ClientId Client, long Number) : ClientMessage(Client)
{
    public override bool IsSound => base.IsSound && Command.IsInRange(Number);
}

/// <summary>A request that may need the operator secret.</summary>
internal abstract record OperatorRequest(ClientId Client, long Number) : NumberedRequest(Client, Number)
{
    /// <summary>The operator secret; none if the client is not an operator's.</summary>
    public ClientSecret Operator { get; init; }

    /// <summary>Whether a group with this operator secret permits the request.</summary>
    public bool IsPermittedBy(AcceptedSecret secret) => secret.Permits(Operator);
}

/// <summary>The request needs the operator secret.</summary>
internal sealed record Forbidden(long Number) : IReply;

/// <summary>An operator's request was not carried out.</summary>
/// <param name="Number">The number of the request.</param>
/// <param name="Reason">What is wrong, and what to do.</param>
internal sealed record RequestRefused(long Number, string Reason) : IReply;

/// <summary>The answer to a <see cref="NumberedRequest"/>.</summary>
internal interface IReply : IMessage
{
    /// <summary>The number of the request.</summary>
    long Number { get; }
}

/// <summary>Commands for the log: all that one process wants at the moment, in one message.</summary>
internal sealed record ClientCommands(ClientId Client, IReadOnlyList<Command> Commands) : ClientMessage(Client)
{
    /// <summary>The largest number of commands. A frame cannot hold as many.</summary>
    public const int MaxCommands = 16_384;

    /// <summary>The operator secret; none if the client is not an operator's.</summary>
    public ClientSecret Operator { get; init; }

    public override bool IsSound => base.IsSound && Commands.Count <= MaxCommands && Commands.All(c => c.IsSoundFrom(Client));
}

/// <summary>The node does not lead.</summary>
/// <param name="Leader">The leader; null if the node knows none.</param>
internal sealed record Unavailable(NodeId? Leader) : IMessage;

/// <summary>The node is overloaded and has dropped a part of the client's message. The client may retry that part later.</summary>
/// <param name="Taken">How many commands of the message were accepted nevertheless.</param>
internal sealed record Overloaded(int Taken) : IMessage;
