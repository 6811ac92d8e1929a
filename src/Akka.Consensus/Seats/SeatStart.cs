using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Consensus.Actors;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Journal;
using Akka.Consensus.Seats.Database;

namespace Akka.Consensus.Seats;

/// <summary>Chooses this process's seat before its ActorSystem exists, because the node's id is one of its cluster roles.</summary>
internal sealed class SeatStart(ConsensusSettings settings, SeatPlugins plugins, StartGuard guard, Func<bool>? waitsForDatabase)
{
    private const string CreationOrder = "No hosted service starts while this process waits. If the application creates its database, "
        + "it must do that before the host starts, between Build() and Run().";

    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(500);

    private readonly TimeSpan _begunAt = Clock.Now;
    private readonly StartReports _reports = new();
    private Task<string?> _preparing = Task.FromResult<string?>(null);

    // A database may start together with its application. After that, the supervisor's restart makes the fault more visible.
    private TimeSpan Limit => TimeSpan.FromSeconds(Math.Max(60, settings.Seats.Times.TakeoverWait.TotalSeconds));

    /// <summary>Blocks until the id is known, usually for a second or two.</summary>
    /// <param name="settings">The settings in <paramref name="config"/>.</param>
    /// <param name="config">The ActorSystem's configuration, with the library's defaults.</param>
    /// <param name="setup">May contain the plugins' <c>DataOptions</c>.</param>
    /// <param name="guard">Null except in specs.</param>
    /// <param name="waitsForDatabase">Whether to try again if the database cannot be used; null for yes.</param>
    /// <returns>The node's name, id and data directory.</returns>
    /// <exception cref="ConsensusConfigurationException">A setting is invalid.</exception>
    /// <exception cref="JournalException">The database cannot be reached, or could lose a vote.</exception>
    /// <exception cref="OperationCanceledException">The process was told to stop.</exception>
    public static Config Choose(ConsensusSettings settings, Config config, ActorSystemSetup setup, StartGuard? guard = null,
        Func<bool>? waitsForDatabase = null)
    {
        if (ChosenSeat.IsOffered(settings.NodeId))
            return Config.Empty;
        if (settings.Name.Length > 0 || settings.NodeId.Value.Length > 0)
            throw HasOwnName();
        var plugins = new SeatPlugins(config, setup, settings.Journal, settings.Group);
        var untested = PluginChecks.WarnOfUntested(config, setup, settings.Journal);
        var keeper = new SeatStart(settings, plugins, guard ?? StartGuard.ForThisProcess(), waitsForDatabase).Run(untested);
        var seat = keeper.Chosen.Result;
        return ConfigurationFactory.ParseString($$"""
            akka.consensus {
              name = {{SettingValues.Quoted(seat.Name)}}
              node-id = {{SettingValues.Quoted(seat.Id.Value)}}
              data-dir = {{SettingValues.Quoted(Path.Combine(keeper.Folder, seat.Name))}}
            }
            """);
    }

    public static ConsensusConfigurationException HasOwnName() =>
        new("akka.consensus.in-database gives each node its name and id. Remove akka.consensus.name and node-id.");

    private KeeperThread Run(IEnumerable<string> warnings)
    {
        KeeperThread? keeper = null;
        try
        {
            while (PrepareUnlessStopped() is { } problem)
            {
                if (waitsForDatabase?.Invoke() == false)
                {
                    guard.ThrowIfStopping();
                    throw new JournalException(problem);
                }

                Report(problem, isFailure: true);
                Thread.Sleep(RetryInterval);
            }

            Role[] holders = [Role.Coordinator, Role.CommitAcceptor];
            var times = settings.Seats.Times with
            {
                LogStream = RoleActor.PersistenceOf(settings.Group, Role.Acceptor).Id,
                TransactionStreams = [.. holders.Select(role => RoleActor.PersistenceOf(settings.Group, role).Id)],
            };
            keeper = guard.Begin(() => new KeeperThread(plugins, times, settings.DataDirectory, settings.Group));
            ExitRelease.Arm(keeper);
            while (WaitAny([keeper.Chosen, keeper.Hold.Lost], RetryInterval) is not 0 and var ended)
                Report(ended < 0 ? keeper.Problem : throw keeper.Hold.Lost.Result, keeper.Read(holder => holder.Failure is not null));
            ChosenSeat.Offer(keeper.Chosen.Result.Id, guard, [.. warnings, .. _reports.Summary]);
            return keeper;
        }
        catch
        {
            if (keeper is null)
                _preparing.ContinueWith(_ => plugins.Dispose(), TaskScheduler.Default);
            guard.Dispose();
            throw;
        }
    }

    /// <summary>A connection attempt cannot be cancelled, and may take longer than the process has to stop.</summary>
    private string? PrepareUnlessStopped()
    {
        _preparing = Task.Factory.StartNew(TryPrepare, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        WaitAny([_preparing], Timeout.InfiniteTimeSpan);
        return _preparing.GetAwaiter().GetResult();
    }

    private int WaitAny(Task[] tasks, TimeSpan limit)
    {
        var ended = Task.WaitAny([.. tasks, guard.Stopped], limit);
        return guard.Stopped.IsCompleted ? throw StartGuard.Cancellation() : ended;
    }

    private string? TryPrepare()
    {
        try
        {
            plugins.Prepare();
            if (settings.Seats.RestoreFrom.Length == 0)
                RefuseSecondGroup();
            return null;
        }
        catch (Exception failure) when (failure is IOException or TimeoutException)
        {
            return DatabaseErrors.IsMissingDatabase(failure) ? $"{failure.Message} {CreationOrder}" : failure.Message;
        }
    }

    /// <summary>A new group would silently lack the state of the one that this application has had.</summary>
    private void RefuseSecondGroup()
    {
        if (plugins.Database.HasRows($"{PluginDatabase.Prefix}{settings.Group}/{SeatTable.Stream}"))
            return;
        var found = File.Exists(Path.Combine(settings.DataDirectory, HighWaterMark.FileName))
            ? $"The data directory '{Path.GetFullPath(settings.DataDirectory)}' has the journal of a node"
            : PluginGroup.Exists(plugins.Database, settings.Group) ? $"The database has the group '{settings.Group}'" : null;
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
            plugins.Warn($"This process has no seat yet, and keeps trying for {(Limit - elapsed).TotalSeconds:0} s. {problem}");
    }
}
