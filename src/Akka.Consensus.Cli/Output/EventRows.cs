using Akka.Consensus.Core.Locks;

namespace Akka.Consensus.Cli;

/// <summary>Formats events as JSON.</summary>
internal static class EventRows
{
    public static EventJson ToJson(LockEvent happened, ClientNames clients, DateTimeOffset? time, DateTimeOffset? seen = null) => new(
        happened.Index.Value,
        happened.Part,
        Words.Of(happened.Kind),
        happened.Name.Length > 0 ? happened.Name : null,
        happened.Owner.Session.Value,
        happened.Owner.Sequence,
        clients.Find(happened.Owner.Session),
        happened.Token.Value == 0 ? null : happened.Token.ToString(),
        LockLines.TextIsClient(happened) ? null : happened.Text,
        time,
        seen);
}
