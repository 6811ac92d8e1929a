namespace Akka.Consensus.Core.Sessions;

/// <summary>Asks for the open sessions.</summary>
/// <param name="Client">The client that asks.</param>
/// <param name="Id">The number of the query. The answer repeats it.</param>
/// <param name="After">Only sessions that were opened after this one. A long answer is split into pages.</param>
/// <param name="IsLinearizable">Whether the answer must include every change completed before the query.</param>
internal sealed record SessionQuery(ClientId Client, long Id, SessionId After, bool IsLinearizable) : Query(Client, Id, IsLinearizable)
{
    /// <summary>Whether the answer should have <see cref="ListedSession.Examples"/>.</summary>
    public bool WantsExamples { get; init; }

    public override bool IsSound => base.IsSound && Command.IsInRange(After.Value);
}

/// <summary>An open session.</summary>
/// <param name="View">The session.</param>
/// <param name="Requests">How many of its requests are active.</param>
/// <param name="Node">The node of its client; null if it is not known.</param>
internal sealed record ListedSession(SessionView View, int Requests, string? Node = null)
{
    public const int MaxExamples = 5;

    /// <summary>Some of those requests.</summary>
    public IReadOnlyList<ListedRequest> Examples { get; init; } = [];
}

/// <summary>A request that holds or waits.</summary>
/// <param name="Name">Its first lock.</param>
/// <param name="Label">The label of its caller; null if it is not known.</param>
/// <param name="IsHeld">False while it waits.</param>
internal sealed record ListedRequest(string Name, string? Label, bool IsHeld);

internal sealed record SessionQueryAnswer(long Id, IReadOnlyList<ListedSession> Sessions, bool IsComplete)
    : ReplicaAnswer, IQueryAnswer;
