using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Consensus.Actors;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Journal;
using Akka.Consensus.Seats.Database;

namespace Akka.Consensus.Seats;

/// <summary>Chooses this process's seat before its ActorSystem exists, because the node's id is one of its cluster roles.</summary>
internal sealed class SeatStart(ConsensusSettings settings, SeatDatabase database, OwnSeat seat, Func<bool>? waitsForDatabase)
{
    private const string CreationOrder = "No hosted service starts while this process waits. If the application creates its database, "
        + "it must do that before the host starts, and before it uses a lock.";

    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(500);

    private readonly TimeSpan _begunAt = Clock.Now;
    private readonly StartReports _reports = new();

    // A database may start together with its application. After that, the supervisor's restart makes the fault more visible.
    private TimeSpan Limit => TimeSpan.FromSeconds(Math.Max(60, settings.Seats.Times.TakeoverWait.TotalSeconds));

    /// <summary>Blocks until the id is known, usually for a second or two.</summary>
    /// <param name="settings">The settings in <paramref name="config"/>.</param>
    /// <param name="config">The ActorSystem's configuration, with the library's defaults.</param>
    /// <param name="setup">May contain a data source, or the plugins' <c>DataOptions</c>.</param>
    /// <param name="waitsForDatabase">Whether to try again if the database cannot be used; null for yes.</param>
    /// <param name="seat">Null except in specs.</param>
    /// <exception cref="ConsensusConfigurationException">A setting is invalid.</exception>
    /// <exception cref="JournalException">The database cannot be reached, or could lose a vote.</exception>
    /// <exception cref="OperationCanceledException">The process was told to stop.</exception>
    public static OwnSeat Open(ConsensusSettings settings, Config config, ActorSystemSetup setup, Func<bool>? waitsForDatabase = null,
        OwnSeat? seat = null)
    {
        if (settings.Name.Length > 0 || settings.NodeId.Value.Length > 0)
            throw SeatSetup.HasOwnName();
        var database = new SeatDatabase(config, setup, settings.Journal, settings.Group);

        // Linux drops a signal that process 1 of a container does not handle, so that process has to exit by itself.
        seat ??= new OwnSeat(Environment.ProcessId == 1 ? Environment.Exit : null);

        // A connection attempt cannot be cancelled, and may take longer than the process has to stop.
        var start = new SeatStart(settings, database, seat, waitsForDatabase);
        var choice = Task.Factory.StartNew(() => start.Choose(hasKeys: DatabaseTrust.Applies(config)), CancellationToken.None,
            TaskCreationOptions.LongRunning, TaskScheduler.Default);
        Task.WaitAny(choice, seat.Disposed);
        if (seat.UnlessOver(() => choice.IsFaulted))
            seat.DisposeUnlessClaimed();
        choice.GetAwaiter().GetResult();
        return seat;
    }

    private void Choose(bool hasKeys)
    {
        KeeperThread? keeper = null;
        try
        {
            for (; !seat.IsOver && TryPrepare() is { } problem; Thread.Sleep(RetryInterval))
                Report(waitsForDatabase?.Invoke() == false ? throw new JournalException(problem) : problem, isFailure: true);
            Role[] holders = [Role.Coordinator, Role.CommitAcceptor];
            var times = settings.Seats.Times with
            {
                LogStream = RoleActor.PersistenceOf(settings.Group, Role.Acceptor).Id,
                TransactionStreams = [.. holders.Select(role => RoleActor.PersistenceOf(settings.Group, role).Id)],
            };
            keeper = seat.Keep(() => new KeeperThread(database, times, settings.DataDirectory, settings.Group));
            if (hasKeys)
                seat.Protect(new KeyHandshake(database, times, isClient: false));
            while (!seat.IsOver && Task.WaitAny([keeper.Chosen, keeper.Hold.Lost], RetryInterval) is not 0 and var ended)
                Report(ended < 0 ? keeper.Problem : throw keeper.Hold.Lost.Result, keeper.Read(holder => holder.Failure is not null));
            seat.Warnings.AddRange(database.Log is null ? _reports.Summary : []);
        }
        catch (Exception) when (seat.IsOver)
        {
            // The caller reports the stop instead.
        }
        finally
        {
            if (keeper is null)
                database.Dispose();
        }
    }

    private string? TryPrepare()
    {
        try
        {
            database.Prepare();
            if (settings.Seats.RestoreFrom.Length == 0)
                RefuseSecondGroup();
            return null;
        }
        catch (IOException failure)
        {
            return DatabaseErrors.IsMissingDatabase(failure) ? $"{failure.Message} {CreationOrder}" : failure.Message;
        }
    }

    /// <summary>A new group would silently lack the state of the one that this application has had.</summary>
    private void RefuseSecondGroup()
    {
        if (database.Journal.HasRows($"{PluginDatabase.Prefix}{settings.Group}/{SeatTable.Stream}"))
            return;
        var found = File.Exists(Path.Combine(settings.DataDirectory, HighWaterMark.FileName))
            ? $"The data directory '{Path.GetFullPath(settings.DataDirectory)}' has the journal of a node"
            : database.Journal.HasGroup(settings.Group) ? $"The database has the group '{settings.Group}'" : null;
        if (found is not null)
        {
            throw new JournalException($"{found} without seats. To move that group in, take a backup, stop all its nodes, and set "
                + "akka.consensus.seats.restore-from. To begin an empty group, use another data directory and akka.consensus.group.");
        }
    }

    private void Report(string? problem, bool isFailure)
    {
        var elapsed = Clock.Now - _begunAt;
        if (elapsed > Limit)
            throw new JournalException($"This process has found no seat in {Limit.TotalSeconds:0} s. {problem}");
        if (_reports.TryReport(elapsed, problem, isFailure))
            database.Warn($"This process has no seat yet, and keeps trying for {(Limit - elapsed).TotalSeconds:0} s. {problem}");
    }
}
