using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Locks;

/// <summary>Describes the limit of the cluster that was reached, and what to do.</summary>
internal static class LimitTexts
{
    private static readonly TableLimits Limits = TableLimits.Standard;

    public static string Of(TableLimit? limit) => limit switch
    {
        TableLimit.Requests =>
            $"The cluster has reached its limit of {Limits.Requests:N0} held and awaited locks. "
            + "Release some, or close unused sessions (see akka-consensus sessions).",
        TableLimit.BytesOfSession =>
            $"The session has reached its memory limit of {MiB(Limits.BytesOfSession)} for held and awaited locks. "
            + "Release some, or use shorter names and values.",
        TableLimit.BytesOfClient =>
            $"The client has reached its memory limit of {MiB(Limits.BytesOfClient)} for its sessions and for lost locks whose delay is in "
            + "effect. Release some locks, or wait until the delays expire.",
        TableLimit.Bytes =>
            $"The cluster has reached its memory limit of {MiB(Limits.Bytes)} for all sessions. "
            + "Release some locks, or close unused sessions (see akka-consensus sessions).",
        TableLimit.Sessions =>
            $"The cluster has reached its limit of {Limits.Sessions:N0} sessions. "
            + "Close unused ones (see akka-consensus sessions), or wait until abandoned ones expire.",
        TableLimit.SessionsOfClient =>
            $"The client has reached its limit of {Limits.SessionsOfClient} sessions. "
            + "Close some (see akka-consensus sessions), or wait until they expire.",
        TableLimit.DelayBytesOfClient =>
            $"The client has reached its memory limit of {MiB(Limits.DelayBytesOfClient)} for locks with a lock delay. "
            + "Release some, request no delay, or wait until the delays expire.",
        TableLimit.DelayBytes =>
            $"The cluster has reached its memory limit of {MiB(Limits.DelayBytes)} for locks with a lock delay. "
            + "Request no delay, wait until the delays expire, or cancel them (akka-consensus release NAME --force).",
        _ => $"The session has reached its limit of {Limits.RequestsOfSession:N0} held and awaited locks. Release some first.",
    };

    private static string MiB(long bytes) => $"{bytes / (1024 * 1024)} MiB";
}
