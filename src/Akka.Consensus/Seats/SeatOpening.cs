using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Actors.Restoring;
using Akka.Consensus.Journal;
using Akka.Event;

namespace Akka.Consensus.Seats;

/// <summary>What happens between the take of a seat and the start of its roles.</summary>
internal static class SeatOpening
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(500);

    /// <param name="system">The node's ActorSystem.</param>
    /// <param name="consensus">The node.</param>
    /// <param name="store">Its seat.</param>
    /// <param name="roles">The persistence ids of its roles.</param>
    /// <exception cref="JournalException">The backup cannot be used.</exception>
    public static async Task RunAsync(ExtendedActorSystem system, Consensus consensus, SeatStore store, IReadOnlyList<string> roles)
    {
        var (settings, keeper, log) = (consensus.Settings, store.Keeper, system.ConsensusLog("seat"));
        var seat = await keeper.Opened.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        log.Info("This process holds the seat {0}, as the node {1}.", seat.Name, seat.Id);
        _ = Task.Run(new LoneOutageCheck(system, consensus, keeper).RunAsync);
        new DurabilityWatch(keeper, log).Start();
        CreateFolder(settings.DataDirectory);
        foreach (var warning in keeper.Database.Warnings)
            log.Warning("{0}", warning);
        if (seat.Generation > 0)
            store.DeleteFormerSnapshots(roles, log);
        var hasBackup = settings.Seats.RestoreFrom.Length > 0;
        if (hasBackup && keeper.Read(holder => holder.IsFounder))
            await RestoreAsync(system, settings).ConfigureAwait(false);
        else if (hasBackup && keeper.Read(holder => holder.View.Table.Revision is > 0 and < Core.Administration.NewEpoch.RevisionsPerEpoch))
            log.Warning("akka.consensus.seats.restore-from is ignored, because the group exists. Use another akka.consensus.group.");
        await LoadAsync(system, store, roles, RoleActor.PersistenceOf(settings.Group, Core.Role.Learner).Id, log).ConfigureAwait(false);

        // The load uses the same thread, and must not wait for a slow deletion.
        if (seat.Generation > 0)
            store.DeleteFormerRows(roles, log);
    }

    /// <summary>It does not complete after the hold has ended, because no role may start then.</summary>
    private static async Task LoadAsync(ActorSystem system, SeatStore store, IReadOnlyList<string> roles, string learner,
        ILoggingAdapter log)
    {
        while (await store.LoadAsync(JournalExtension.Get(system).Own, roles, learner, log).ConfigureAwait(false) is { } failure)
        {
            var isOver = store.Hold.Lost.IsCompleted || failure is ObjectDisposedException;
            if (!isOver && LogLimit.Of(system).TryPass("failed read of the journal", out _))
                log.Warning("This node cannot read its journal, and keeps trying. {0}", failure.Message);
            await Task.Delay(isOver ? Timeout.InfiniteTimeSpan : RetryInterval).ConfigureAwait(false);
        }
    }

    /// <summary>The folder has only hints, so a read-only file system is no fault.</summary>
    private static void CreateFolder(string path)
    {
        try
        {
            Files.PrivateAccess.CreateFolder(path);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
        }
    }

    /// <summary>The application restores the backup itself, because only it has the database's driver and settings.</summary>
    private static async Task RestoreAsync(ActorSystem system, ConsensusSettings settings)
    {
        try
        {
            var (node, file) = (new OfflineNode(system, settings), settings.Seats.RestoreFrom);

            // An earlier holder of the seat may have completed the restore.
            if ((await node.ReadAsync().ConfigureAwait(false)).Acceptor.VotingPermission.Genesis is not null)
                return;
            var backup = BackupFile.Read(file);
            await node.RestoreAsync(backup, Math.Min(backup.Membership.Epoch + 1, Core.Members.BeginEpoch.Max)).ConfigureAwait(false);
            system.ConsensusLog().Info("The group was restored from {0}. Remove akka.consensus.seats.restore-from.", file);
        }
        catch (Exception failure) when (failure is IOException or InvalidDataException or UnauthorizedAccessException)
        {
            throw new JournalException($"The backup in akka.consensus.seats.restore-from cannot be restored. {failure.Message}", failure);
        }
    }
}
