using System.Runtime.Serialization;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Driver;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Serialization;
using Akka.Consensus.Serialization.Proto;
using Google.Protobuf;

namespace Akka.Consensus.Simulation.Kit;

/// <summary>Refuses a journal whose deletion stopped between two steps: it allows missing rows only directly before a checkpoint.</summary>
internal sealed class HalfDeletedRowsRefused : Shell
{
    public override JournalReplay NewReplay() => new Wrong();

    private sealed class Wrong : JournalReplay
    {
        public override bool Read(long number, bool replacesAllBefore)
        {
            return base.Read(number, replacesAllBefore && Missing is null);
        }
    }
}

/// <summary>Replays the remaining rows of a partly deleted journal, as if no rows had preceded them.</summary>
internal sealed class HalfDeletedRowsTakenBack : Shell
{
    public override JournalReplay NewReplay() => new Wrong();

    private sealed class Wrong : JournalReplay
    {
        public override bool Read(long number, bool replacesAllBefore)
        {
            base.Read(number, replacesAllBefore);
            return true;
        }
    }
}

/// <summary>Deletes one row too many: the checkpoint that replaces the earlier rows.</summary>
internal sealed class ReplacingRowDeleted : Shell
{
    public override JournalSweeper NewSweeper(Action<long> deleteUpTo, int step) => new Wrong(deleteUpTo, step);

    private sealed class Wrong(Action<long> deleteUpTo, long step) : JournalSweeper(deleteUpTo, step)
    {
        public override void SweepUpTo(long number) => base.SweepUpTo(number + 1);
    }
}

/// <summary>A driver that sends a message while the events before it are still being written.</summary>
internal sealed class SendsBeforeItStores : Shell
{
    public override RoleDriver NewDriver(RoleHost host, IRole core, Backlog backlog, JournalSweeper sweeper) =>
        new Wrong(host, core, backlog, sweeper);

    private sealed class Wrong(RoleHost host, IRole core, Backlog backlog, JournalSweeper sweeper)
        : RoleDriver(host.Address, core, host, backlog, sweeper)
    {
        protected override void Execute(Effect effect) =>
            base.Execute(effect.Kind == EffectKind.SendWhenDurable ? effect with { Kind = EffectKind.Send } : effect);
    }
}

/// <summary>
/// Lets a role continue after a failed write as if it had succeeded. Akka.Persistence does this by default for a rejected event.
/// </summary>
internal sealed class GoesOnAfterAFailedWrite : Shell
{
    public override bool StopsWhenAWriteFails => false;
}

/// <summary>Replays journal rows without verifying their checksums.</summary>
internal sealed class RowsNotChecked : Shell
{
    internal override bool Refuses(string owner, IReadOnlyList<StoredRow> rows)
    {
        try
        {
            foreach (var row in rows.Select(r => Row.Parser.ParseFrom(r.Bytes)))
                Serializer.FromBinary(row.Event.ToByteArray(), row.Manifest);
            return false;
        }
        catch (Exception unreadable) when (unreadable is SerializationException or InvalidProtocolBufferException)
        {
            return true;
        }
    }
}

/// <summary>Trusts the claimed sender of a message, regardless of its origin.</summary>
internal sealed class ClaimedSenderTrusted : Shell
{
    public override bool TrustsClaimedSender => true;
}

/// <summary>Gives no core its reminders. So a leader never turns from the fastest quorum to the other voters.</summary>
internal sealed class RemindersLost : Shell
{
    public override bool Reminds => false;
}
