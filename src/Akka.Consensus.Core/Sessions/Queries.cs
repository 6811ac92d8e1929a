namespace Akka.Consensus.Core.Sessions;

/// <summary>Asks for the open sessions.</summary>
/// <param name="Client">The client that asks.</param>
/// <param name="Id">The number of the query. The answer repeats it.</param>
/// <param name="After">Only sessions that were opened after this one. A long answer is split into pages.</param>
/// <param name="IsLinearizable">Whether the answer must include every change completed before the query.</param>
internal sealed record SessionQuery(ClientId Client, long Id, SessionId After, bool IsLinearizable) : Query(Client, Id, IsLinearizable)
{
    public override bool IsSound => base.IsSound && Command.IsInRange(After.Value);
}

/// <summary>An open session.</summary>
/// <param name="View">The session.</param>
/// <param name="Requests">How many of its requests are active.</param>
/// <param name="Node">The node of its client; null if it is not known.</param>
internal sealed record ListedSession(SessionView View, int Requests, string? Node = null);

internal sealed record SessionQueryAnswer(long Id, IReadOnlyList<ListedSession> Sessions, bool IsComplete)
    : ReplicaAnswer, IQueryAnswer;
