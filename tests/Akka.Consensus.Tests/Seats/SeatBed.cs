using Akka.Configuration;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Seats;
using Akka.Consensus.Tests.Journal;
using Akka.Hosting;
using Akka.Persistence.Sql.Hosting;

namespace Akka.Consensus.Tests.Seats;

/// <summary>The base of specs whose replicas share one SQLite database, and whose statements can be disturbed.</summary>
public abstract class SeatBed : TestBed
{
    protected const string Provider = "SQLite.MS";

    private readonly List<Replica> _replicas = [];

    protected string Connection => SqliteDatabase();

    private protected StatementFaults Faults { get; } = new();

    public override async Task DisposeAsync()
    {
        (Faults.IsAway, Faults.Observer) = (false, null);
        await Task.WhenAll(_replicas.Select(replica => replica.DisposeAsync().AsTask()));
        await base.DisposeAsync();
    }

    /// <summary>After it has recorded its address and its group, a sole voter does not change the table by itself.</summary>
    private protected static Task UntilIdleAsync(Replica voter) => UntilAsync(async () => await voter.TokenAsync() > 0
        && voter.Keeper.Read(holder => holder.View.Table) is { Seats: [{ Address: not "" }] } table
        && table.Revision == voter.Consensus.Peers.Identity.Membership.Revision);

    /// <summary>The seat of a learner that crashed, and that the group has removed.</summary>
    private protected static async Task<Seat> AddRemovedSeatAsync(Replica voter, long generation = 0)
    {
        await UntilIdleAsync(voter);
        return ChangeTable(voter, table => table.With(Seat.Create(index: 1, generation, process: 2, table.Next) with
        {
            TakenIn = table.Next,
            IsRemoved = true,
        })).Seats[1];
    }

    /// <summary>Writes the next row as another process would.</summary>
    private protected static SeatTable ChangeTable(Replica replica, Func<SeatTable, SeatTable> change)
    {
        var table = change(replica.Keeper.Read(holder => holder.View.Table));
        Insert(replica, SeatTable.Stream, table.Next, table.ToRow());
        return table;
    }

    private protected static void Insert(Replica replica, string stream, long number, byte[] row) =>
        replica.Keeper.Database.OpenSeats().Insert(new(new(stream, number, [row])));

    /// <summary>Waits until a holder has repaired something, without waiting for its next regular count of all rows.</summary>
    private protected static Task UntilRepairedAsync(Replica replica, Func<bool> hasRows) => UntilAsync(() =>
    {
        replica.Keeper.Read(holder =>
        {
            holder.Repair.RequestAudit();
            return Done.Instance;
        });
        replica.Keeper.WakeUp();

        // Rewritten rows count only when an audit has found them. Until then, each load and write fails.
        return hasRows() && !replica.Keeper.Read(holder => holder.Repair.IsIncomplete);
    });

    /// <summary>Runs a statement, and returns its first value.</summary>
    protected object? Execute(string sql) => SqliteStatement.Execute(Connection, sql);

    /// <summary>Opens a seat without starting its node.</summary>
    private protected Task<OwnSeat> OpenSeatAsync()
    {
        Config settings = $"akka.consensus {{ in-database = on, data-dir = {Quoted(Folder)} }}";
        return Task.Run(() => OwnSeat.In(Consensus.Identify(settings.WithFallback(SqlPlugins.For(Provider, Connection))))!);
    }

    /// <param name="settings">Go below <c>akka.consensus</c>.</param>
    /// <param name="faults">Null for <see cref="Faults"/>.</param>
    /// <param name="hocon">Further settings.</param>
    private protected async Task<Replica> StartAsync(string settings = "", StatementFaults? faults = null, string hocon = "")
    {
        var replica = await Replica.StartAsync(akka => akka.AddSetup((faults ?? Faults).Setup).WithSqlPersistence(Connection, Provider)
            .AddHocon(hocon, HoconAddMode.Prepend), Path.Combine(Folder, Guid.NewGuid().ToString("N")), settings);
        lock (_replicas)
            _replicas.Add(replica);
        return replica;
    }
}
