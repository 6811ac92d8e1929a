using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Sessions;

/// <summary>What the log records about the silence of a session. The record outlives the leader that noticed the silence.</summary>
/// <param name="At">The log index of the record; zero if there is none.</param>
/// <param name="Length">How long the session had been silent when the record was proposed; zero if it was heard again.</param>
internal readonly record struct SessionIdleness(LogIndex At, TimeSpan Length)
{
    /// <summary>Whether the session is silent, according to the log.</summary>
    public bool IsIdle => Length > TimeSpan.Zero;
}

/// <summary>
/// Records that a leader has not heard from a session for a part of its time to live, or has heard from it again. After a record of
/// silence, no leader acknowledges a keep-alive of the session before the log contains that the silence is over.
/// </summary>
/// <param name="Session">The session.</param>
/// <param name="Length">How long the session had been silent when this was proposed; zero if it was heard again.</param>
internal sealed record ReportSessionIdle(SessionId Session, TimeSpan Length) : Command
{
    public override int Size => WireSize.Nesting + WireSize.Of(2);

    public override void AddTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add(7);
        fingerprint.Add(Session.Value);
        fingerprint.Add(Length.Ticks);
    }
}
