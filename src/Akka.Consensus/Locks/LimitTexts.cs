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
            $"the cluster lets all clients together hold and await {Limits.Requests:N0} locks; release some first, or end sessions "
            + "that nobody needs (akka-consensus sessions)",
        TableLimit.BytesOfSession =>
            $"the locks that one session holds and awaits may take {MiB(Limits.BytesOfSession)} of memory; release some first, "
            + "or use shorter names and values",
        TableLimit.BytesOfClient =>
            $"the sessions of one client, with the locks that are kept back since it lost them, may take {MiB(Limits.BytesOfClient)} "
            + "of memory; release some first, or wait until they are free again",
        TableLimit.Bytes =>
            $"all sessions of the cluster together may take {MiB(Limits.Bytes)} of memory; release some locks first, or end sessions "
            + "that nobody needs (akka-consensus sessions)",
        TableLimit.Sessions =>
            $"the cluster lets {Limits.Sessions:N0} sessions be open; end some that nobody needs (akka-consensus sessions), or wait until "
            + "the dead ones expire",
        TableLimit.SessionsOfClient =>
            $"the cluster lets one client have {Limits.SessionsOfClient} sessions; end some of them (akka-consensus sessions), "
            + "or wait until they expire",
        TableLimit.DelayBytesOfClient =>
            $"the locks of one client that request a delay, or are kept back since it lost them, may take {MiB(Limits.DelayBytesOfClient)} "
            + "of memory; release some first, request no delay, or wait until they are free again",
        TableLimit.DelayBytes =>
            $"all locks that request a delay, or are kept back since they were lost, may take {MiB(Limits.DelayBytes)} "
            + "of memory; request no delay, "
            + "wait until they are free again, or end delays that nobody needs (akka-consensus release NAME --force)",
        _ => $"the cluster lets one session hold and await {Limits.RequestsOfSession:N0} locks; release some first",
    };

    private static string MiB(long bytes) => $"{bytes / (1024 * 1024)} MiB";
}
