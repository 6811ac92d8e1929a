using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Journal;
using Akka.Consensus.Seats;
using Akka.Consensus.Seats.Database;
using Xunit;

namespace Akka.Consensus.Tests.Seats;

/// <summary>Executes single statements of a seat on a database, without a seat or a node that could send others.</summary>
internal sealed class SeatStatements : IDisposable
{
    private readonly StatementRunner _runner;

    public SeatStatements(Config plugins, string group = "default", ActorSystemSetup? setup = null)
    {
        // Some specs begin with an asynchronous standby.
        var settings = new JournalSettings(JournalSettings.File, "", "", "") { AssumeDurable = true };
        Database = new SeatDatabase(plugins, setup ?? ActorSystemSetup.Empty, settings, group);
        Database.Prepare();
        (Events, Snapshots) = (Database.OpenJournal(), Database.OpenSnapshots());
        _runner = new StatementRunner(Events, Snapshots) { Inspect = Database.Inspect };
    }

    public SeatDatabase Database { get; }

    public SeatRows Events { get; }

    public SeatRows Snapshots { get; }

    /// <summary>Consecutive rows, each of which contains the lowest byte of its number.</summary>
    public static InsertRows Insert(string stream, int first, int count = 1) =>
        new(new RowBatch(stream, first, [.. Enumerable.Range(first, count).Select(number => new[] { (byte)number })]));

    /// <summary>One such row, with the read that confirms it.</summary>
    public static InsertRows Vote(string stream, int number) =>
        new(Insert(stream, number).Batch) { Check = new CheckSeats([new RowRange(stream, 1, number)]) };

    public static CheckSeats Update(string stream, long number) => new([]) { Update = new RowUpdate(stream, number, Patience) };

    /// <returns>The statement, with its result or its failure.</returns>
    public T Try<T>(T statement)
        where T : Statement
    {
        _runner.Run([statement]);
        return statement;
    }

    /// <summary>The same for a statement that must succeed.</summary>
    public T Run<T>(T statement)
        where T : Statement
    {
        Assert.Null(Try(statement).Failure);
        return statement;
    }

    public void Dispose()
    {
        Events.Thread.Close();
        Snapshots.Thread.Close();
        Database.Dispose();
    }
}
