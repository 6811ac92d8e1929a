using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Migrations;

/// <summary>
/// An entry of format 1, that of the first release. Commands had no secrets then, and their fingerprints differ from today's. Snapshots and
/// trimmed logs store the fingerprint of entries that are gone, and each voter has trimmed at another index. So the old entries must keep
/// their old fingerprints, or the voters' logs would seem to differ.
/// </summary>
internal sealed record Format1Entry(Command Command) : Command, IMigratedEntry
{
    public override int Size => WireSize.Nesting + Command.Size;

    /// <summary>
    /// Marks the entries of a log that the first release has trimmed. Any other log stays as it is, and has today's fingerprints from its
    /// first entry on: the second release has opened it in that way, perhaps on other voters only.
    /// </summary>
    /// <returns>Null if nothing changes.</returns>
    public static IReadOnlyList<Command>? Migrate(ChainedLog log)
    {
        var entries = log.After(log.Start);
        var isOld = entries.All(entry => HadOtherFingerprint(entry) || entry is ExpireSession or ReportSessionIdle);
        return log.Start > LogIndex.Zero && isOld && entries.Any(HadOtherFingerprint)
            ? [.. entries.Select(entry => HadOtherFingerprint(entry) ? new Format1Entry(entry) : entry)]
            : null;
    }

    public override void AddTo(ref Fingerprint fingerprint)
    {
        switch (HadOtherFingerprint(Command) ? Command : null)
        {
            case OpenSession open:
                fingerprint.Add(1);
                fingerprint.Add(open.Client.Value);
                fingerprint.Add(open.Nonce);
                fingerprint.Add(open.TimeToLive.Ticks);
                break;
            case CloseSession close:
                fingerprint.Add(2);
                fingerprint.Add(close.Client.Value);
                fingerprint.Add(close.Session.Value);
                break;
            case SessionRequest request:
                fingerprint.Add(4);
                fingerprint.Add(request.Session.Value);
                fingerprint.Add(request.Sequence);
                fingerprint.Add(request.Acknowledged);
                request.Body.AddTo(ref fingerprint);
                break;
            case EndDelay end:
                fingerprint.Add(5);
                fingerprint.Add(end.Token.Value);
                break;
            default:
                // No migration writes this, but a message can have it, and no field may be left out of a fingerprint.
                fingerprint.Add(30);
                Command.AddTo(ref fingerprint);
                break;
        }
    }

    private static bool HadOtherFingerprint(Command command) => command
        is OpenSession { Secret.IsNone: true, IsOperators: false }
        or CloseSession { Secret.IsNone: true, IsLost: false }
        or SessionRequest { Secret.IsNone: true }
        or EndDelay { At.Value: 0 };
}
