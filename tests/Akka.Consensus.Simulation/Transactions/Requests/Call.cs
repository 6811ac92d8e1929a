using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Requests;

namespace Akka.Consensus.Simulation.Transactions.Requests;

/// <summary>What callers ask for, possibly several times. Two requests with the same key have reused an id.</summary>
internal sealed record Request(ulong Key, ulong Digest, bool IsRepeatable, IReadOnlyList<(string Participant, Access Access)> Parts);

/// <summary>The methods of the API.</summary>
internal enum CallKind
{
    Execute,
    FindOutcome,
    Commit,
}

/// <summary>One call of the API. Its start and end are in the simulator's time.</summary>
internal sealed class Call(Request request, CallKind kind, TimeSpan timeout)
{
    public Request Request => request;

    public CallKind Kind => kind;

    public TimeSpan Timeout => timeout;

    public bool IsUnlimited => timeout == TimeSpan.MaxValue;

    public List<Transaction> Attempts { get; } = [];

    public long Start { get; set; }

    public long End { get; set; }

    /// <summary>Null until it returns.</summary>
    public Step? Outcome { get; set; }

    public override string ToString() => $"{kind} of r{request.Key}/{request.Digest} (last attempt: {Attempts.LastOrDefault()?.Id})";
}
