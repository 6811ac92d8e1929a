using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Migrations;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Journal;
using SinglePaxos = Akka.Consensus.Core.SinglePaxos;

namespace Akka.Consensus.Actors.Restoring;

/// <summary>What a stopped node has.</summary>
/// <param name="Acceptor">Its log.</param>
/// <param name="Snapshot">Its snapshot; null if it has none that is intact.</param>
/// <param name="Decided">The registers that it knows to be decided.</param>
internal sealed record Survivor(AcceptorState Acceptor, Snapshot? Snapshot, IReadOnlyList<SinglePaxos.Proposal> Decided);

/// <summary>
/// The journal of a stopped node, in which a new group is begun. One row of the log's journal does that, and it is written last. So an
/// interrupted restore or recovery can be repeated. The journal cannot be opened while its node runs.
/// </summary>
internal sealed class OfflineNode : IAsyncDisposable
{
    private static readonly Config Offline = ConfigurationFactory.ParseString(
        "akka { actor.provider = local, extensions = [], loglevel = OFF, stdout-loglevel = OFF }");

    private readonly ActorSystem _system;
    private readonly ConsensusSettings _settings;

    /// <param name="config">The node's configuration.</param>
    public OfflineNode(Config config)
    {
        _system = ActorSystem.Create("offline", Offline.WithFallback(config).WithFallback(Consensus.DefaultConfig()));
        _settings = ConsensusSettings.Create(_system.Settings.Config);
    }

    /// <summary>Uses the journal of an ActorSystem whose roles have not started. Do not dispose this instance.</summary>
    public OfflineNode(ActorSystem system, ConsensusSettings settings) => (_system, _settings) = (system, settings);

    /// <inheritdoc cref="NewEpoch.MinTokenEpoch"/>
    public int MinTokenEpoch { private get; init; }

    /// <summary>Reads the journal.</summary>
    /// <exception cref="JournalException">It is in use, or damaged.</exception>
    public async Task<Survivor> ReadAsync()
    {
        var acceptor = new AcceptorState(_settings.NodeId, Quorum.None, incarnation: 0);
        var decided = new List<SinglePaxos.Proposal>();
        Snapshot? snapshot = null;
        await UseAsync(Role.Acceptor, acceptor.Recover, []).ConfigureAwait(false);
        acceptor.Migrate(Format1Entry.Migrate, new Effects()); // a recovery stores the whole log again
        await UseAsync(Role.Learner, stored => snapshot = (Snapshot)stored, []).ConfigureAwait(false);
        await UseAsync(Role.RegisterLearner, stored => decided.AddRange(((SinglePaxos.Learned)stored).Values), []).ConfigureAwait(false);
        if (snapshot is { IsWhole: false } && acceptor.Log.Start > LogIndex.Zero)
            snapshot = Format1Snapshot.Migrate(snapshot);
        return new Survivor(acceptor, snapshot is { IsWhole: true } ? snapshot : null, decided);
    }

    /// <summary>Makes this node the only voter of a new group that has the state of a backup.</summary>
    /// <exception cref="OperationRefusedException">The journal is not empty.</exception>
    public async Task RestoreAsync(Backup backup, int epoch, bool isDrill = false)
    {
        if ((await ReadAsync().ConfigureAwait(false)).Acceptor.VotingPermission.Genesis is not null)
            throw new OperationRefusedException(
                $"{_settings.DataDirectory} already contains a journal. Restore into an empty data directory.");
        var next = Begin(epoch);
        await AppendAsync(Role.Learner, [backup.Snapshot]).ConfigureAwait(false);

        // The checkpoint drops what an interrupted restore of another file has left.
        await AppendAsync(Role.RegisterAcceptor, [new SinglePaxos.AcceptorCheckpoint([]), .. next.CarryOverRegisters(backup.Registers)])
            .ConfigureAwait(false);

        // With a lineage of its own, no node or client of any version takes a drill for the successor of its group.
        var old = isDrill ? backup.Membership with { Lineage = next.Group | 1 } : backup.Membership;
        var log = next.Restore(_settings.NodeId, Random.Shared.NextInt64(), backup.Snapshot, old);
        _settings.Setup.MarkRestored(next.Group, isDrill);
        await AppendAsync(Role.Acceptor, [log]).ConfigureAwait(false);
    }

    /// <summary>Makes this node the only voter of a new group that has this node's state.</summary>
    /// <exception cref="OperationRefusedException">A part of the state is missing.</exception>
    public async Task RecoverAsync(Survivor survivor, int epoch)
    {
        var next = Begin(epoch);
        var log = next.Recover(survivor.Acceptor, survivor.Snapshot) ?? throw new OperationRefusedException(
            $"The snapshot of {_settings.NodeId} is missing or damaged. Recover from another surviving node, or restore a backup.");
        await AppendAsync(Role.RegisterAcceptor, next.CarryOverRegisters(survivor.Decided)).ConfigureAwait(false);
        _settings.Setup.MarkRestored(next.Group, isDrill: false);
        await AppendAsync(Role.Acceptor, [log]).ConfigureAwait(false);
    }

    public async ValueTask DisposeAsync() => await _system.Terminate().ConfigureAwait(false);

    private NewEpoch Begin(int epoch) => new(epoch, Random.Shared.NextInt64())
    {
        Floor = BeginEpoch.FloorAt(DateTimeOffset.UtcNow - DateTimeOffset.UnixEpoch),
        MinTokenEpoch = MinTokenEpoch,
        HasSeats = _settings.Limits.HasSeats,
    };

    private Task AppendAsync(Role role, IEnumerable<IEvent> events) => UseAsync(role, _ => { }, events);

    private Task UseAsync(Role role, Action<IEvent> read, IEnumerable<IEvent> appended)
    {
        _settings.Setup.OpenJournal(_system); // here, a failure to open it reaches the caller
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _system.ActorOf(Props.Create(() => new OfflineJournal(_settings.Group, role, read, appended, done)).WithDeploy(Deploy.Local));
        return done.Task;
    }
}
