using System.Runtime.Serialization;
using Akka.Consensus.Core;
using Akka.Consensus.Serialization;
using Akka.Consensus.Serialization.Proto;
using Google.Protobuf;

namespace Akka.Consensus.Simulation.Kit;

/// <summary>
/// Refuses a journal that was stopped between two steps of a deletion: no row may be missing but directly before one that replaces all.
/// </summary>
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

/// <summary>Gives a role the rows of a journal whose beginning is deleted, as if nothing had been before them.</summary>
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

/// <summary>Deletes one row too many: the one that replaces those before it.</summary>
internal sealed class ReplacingRowDeleted : Shell
{
    public override JournalSweeper NewSweeper(Action<long> deleteUpTo, int step) => new Wrong(deleteUpTo, step);

    private sealed class Wrong(Action<long> deleteUpTo, long step) : JournalSweeper(deleteUpTo, step)
    {
        public override void SweepUpTo(long number) => base.SweepUpTo(number + 1);
    }
}

/// <summary>
/// Sends what waits for a write by way of the journal: what is left when the write is done makes a batch without an event.
/// </summary>
internal sealed class DeferredByTheJournal : Shell
{
    public override bool WritesOnlyEvents => false;
}

/// <summary>
/// Lets a role go on after a write has failed, as if it had not: what Akka.Persistence does by itself with an event that is rejected.
/// </summary>
internal sealed class GoesOnAfterAFailedWrite : Shell
{
    public override bool StopsWhenAWriteFails => false;
}

/// <summary>Gives a role the rows of its journal without a look at their checksums.</summary>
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

/// <summary>A message is from whomever it says that it is from, wherever it comes from.</summary>
internal sealed class ClaimedSenderTrusted : Shell
{
    public override bool TrustsClaimedSender => true;
}
