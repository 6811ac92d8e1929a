using System.Collections.Immutable;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Seats;

/// <summary>Makes the database lose rows while no other fault strikes. No oracle excuses anything then.</summary>
internal sealed class RowLosses(ReplicaSet replicas, Prng random)
{
    public const string Repairs = "running replicas record a loss of rows, and write them again";
    public const string GivesWay = "a process exits if the database has another history";
    public const string Reports = "a loss that follows a long outage is recorded";
    public const string NoFounding = "a process exits if seats have rows but no table";

    private readonly DataLoss? _earlier = replicas.Checker.Table.Loss;

    private DatabaseContent Content => replicas.Database.Content;

    /// <summary>The time within which a loss is repaired.</summary>
    public long Patience => (long)(replicas.Settings.AuditInterval * 2).TotalMicroseconds + 10 * Schedule.Second;

    /// <summary>Whether each holder has the database's confirmation for all its rows, and the database has all that have counted.</summary>
    public bool IsRepaired => replicas.Checker.IsComplete(Content)
        && (replicas.Checker.Table.Loss is { IsRepaired: true } || replicas.Checker.Table.Loss == _earlier)
        && replicas.Holders.All(process => !process.Holder.Repair.IsIncomplete);

    /// <summary>A failover to a standby that lags, or a restore. Behind a pooler, no statement fails.</summary>
    public void GoBackTo(DatabaseContent earlier)
    {
        AwaitReaders();
        replicas.World.Faults.Note(Fault.RevertedDisk, "database", "loses its last commits");
        replicas.Database.Restore(earlier, keepsStatements: random.Percent(50));
        replicas.Checker.Lose();
    }

    /// <summary>A failover loses only the last votes of a process that has crashed, so no running one misses a row.</summary>
    public void LoseVotes(Seat seat, DatabaseContent earlier)
    {
        var log = seat.Prefix + SeatProcess.LogStream;
        replicas.World.Faults.Note(Fault.RevertedDisk, "database", $"loses the last votes of {seat.Name}");
        replicas.Database.Restore(Content.With(log, earlier[log]), keepsStatements: true);
        replicas.Checker.MayLoseVotes = true;
    }

    /// <summary>A clean-up job deletes old rows of the table of seats and of the running replicas.</summary>
    public void Delete()
    {
        AwaitReaders();
        var prefixes = replicas.Processes.Select(process => process.Holder.Seat!.Prefix).Append(SeatTable.Stream).ToList();
        var (keepsLast, deletesSnapshots) = (random.Percent(40), random.Percent(30));
        var streams = Content.Streams.Keys.Where(name => prefixes.Exists(name.StartsWith)).Order(StringComparer.Ordinal);
        var left = streams.Aggregate(Content, (content, name) =>
        {
            var kept = (int)random.Between(keepsLast ? 1 : 0, random.Pick([1, 1, 5]));
            return content.With(name, content[name].KeepNewest(kept, deletesSnapshots));
        });
        replicas.World.Faults.Note(Fault.WipedDisk, "database", "loses old rows");
        replicas.Database.Restore(left, keepsStatements: true);
        replicas.Checker.Lose();
    }

    /// <summary>An operator empties the tables. Nobody has the rows of the free seats.</summary>
    public void Wipe()
    {
        AwaitReaders();
        replicas.World.Faults.Note(Fault.WipedDisk, "database", "loses all rows");
        replicas.Database.Restore(DatabaseContent.Empty, keepsStatements: true);
        replicas.Checker.Lose();
    }

    /// <summary>A partial copy of another database has rows under the same numbers, but no table of seats.</summary>
    public void LoadForeignRows()
    {
        replicas.IsSuspended = true;
        var streams = Content.Streams.Keys.Where(name => name != SeatTable.Stream);
        var copy = streams.Aggregate(DatabaseContent.Empty, (content, name) => content.With(name, Content[name] with
        {
            Rows = Content[name].Rows.ToImmutableSortedDictionary(row => row.Key, row => (byte[])[.. row.Value, 0]),
        }));
        new DatabaseSwap(replicas).Begin(copy, new SeatHistory(), outlastsHolds: false);
    }

    /// <summary>A clean-up job deletes the whole table of seats, while no replica runs.</summary>
    public void DeleteTable()
    {
        replicas.World.Faults.Note(Fault.WipedDisk, "database", "loses the table of seats");
        replicas.Database.Restore(Content.With(SeatTable.Stream, StoredStream.Empty), keepsStatements: false);
    }

    /// <summary>A process that has not seen the last row could write another in its place. The manual names that limit.</summary>
    private void AwaitReaders()
    {
        while (replicas.Processes.Exists(process => process is { IsUp: true, IsPaused: false }
            && process.Holder.View.Table.Number != replicas.Checker.Table.Number))
            replicas.World.Pass(Schedule.Second / 10);
    }
}
