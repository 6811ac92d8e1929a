using System.Diagnostics;
using Akka.Actor;
using Akka.Cluster;
using Akka.Consensus.Actors;
using Akka.Consensus.Client;
using Akka.Consensus.Core.Downing;
using Akka.Consensus.Locks.Session;
using Akka.Consensus.Names;

namespace Akka.Consensus.Clustering.Joining;

/// <summary>
/// The shell of the <see cref="JoinRule"/>. However this process has come into its Akka cluster, its singletons and shards get no lease
/// before this check has passed. Thread-safe.
/// </summary>
internal sealed class JoinCheck(ExtendedActorSystem system) : IExtension
{
    public const string Remedy = "Check the seed nodes, the discovery, akka.consensus.peers, the contact points and the environment. "
        + "After a restore, stop all old nodes. To try out a backup, use `akka-consensus restore --drill`.";

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan LongWait = TimeSpan.FromSeconds(30);

    private readonly TaskCompletionSource _passed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _isStarted;

    /// <summary>Completes when this process may stay in its cluster. It is complete if no check was started.</summary>
    public Task Passed => Volatile.Read(ref _isStarted) ? _passed.Task : Task.CompletedTask;

    /// <summary>Why the check has failed, or takes long; otherwise null.</summary>
    public string? Problem { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    private Cluster.Cluster OwnCluster => Cluster.Cluster.Get(system);

    private bool HasJoined => OwnCluster.SelfMember.Status != Cluster.MemberStatus.Removed;

    private SessionClient Client => system.WithExtension<ReplicatedLocks, ReplicatedLocksProvider>().Client;

    public static JoinCheck Of(ActorSystem system) => SystemExtension<JoinCheck>.Of(system, s => new(s));

    /// <summary>Does nothing the second time, or without Akka.Cluster.</summary>
    public void Start()
    {
        if (system.Settings.HasCluster && !Interlocked.Exchange(ref _isStarted, true))
            _ = Task.Run(RunAsync);
    }

    /// <summary>Does not start consensus, for which the application may have to prepare something.</summary>
    public Affiliation Describe()
    {
        var stage = _passed.Task.IsCompleted ? JoinStage.Confirmed : HasJoined ? JoinStage.Joined : JoinStage.Outside;
        var own = new Affiliation(stage, ClusterName.EnvironmentOf(system), Group: null, Lineage: 0);
        if (!system.HasExtension<Consensus>())
            return own;
        var consensus = Consensus.Get(system);
        var (identity, hasContacts) = (consensus.Peers.Identity, consensus.Settings.IsOutside);

        // A node that a restore has stopped must not turn its successor away.
        if (!hasContacts && (!consensus.IsVoter || consensus.Failed.IsCompleted))
            return own with { FollowsCluster = true };

        // Until a node has read its journal, its client accepts the responses of any group.
        var isFromJournal = !hasContacts && (identity.Stamp is null || identity.Membership.IsKnown);
        var stamp = isFromJournal ? identity.Stamp : ClientTransports.Get(system).Transport.Stamp;
        return own with { Group = stamp?.Group, Lineage = stamp?.Lineage ?? 0, IsDrill = identity.IsDrill };
    }

    private async Task RunAsync()
    {
        try
        {
            Func<Affiliation> describe = Describe;
            system.SystemActorOf(Props.Create(() => new AffiliationActor(describe)), AffiliationActor.Name);
            await ConsensusStart.Of(system).Ended.ConfigureAwait(false);
            if (OwnCluster.IsTerminated)
                return;
            Consensus.Get(system).Peers.Identity.IsClusterUnconfirmed = true;
            if (await WaitUntilAsync(() => HasJoined).ConfigureAwait(false))
                await Task.WhenAll(DecideAsync(), FindGroupAsync()).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is Journal.JournalException or ConsensusConfigurationException)
        {
            // The node has failed to start. The message has its own remedy, and a restart alone would not help.
            system.ConsensusLog().Error("{0}", Problem = failure.Message);
        }
        catch (Exception failure)
        {
            if (!Watchdog.IsShuttingDown(system))
                system.ConsensusLog().Error("{0}", Problem = $"This node cannot check its Akka cluster. Restart it. {failure.Message}");
        }
    }

    /// <returns>False if the cluster has shut down.</returns>
    private async Task<bool> WaitUntilAsync(Func<bool> condition)
    {
        while (!OwnCluster.IsTerminated && !condition())
            await Task.Delay(Pause).ConfigureAwait(false);
        return !OwnCluster.IsTerminated;
    }

    /// <summary>A client learns its group from the first response. Later members need that even if this one never takes a lease.</summary>
    private async Task FindGroupAsync()
    {
        while (!OwnCluster.IsTerminated && Describe() is { FollowsCluster: false, Group: null })
        {
            await ((Task)Client.StatusAsync(RetryInterval, CancellationToken.None)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await Task.Delay(RetryInterval).ConfigureAwait(false);
        }
    }

    private async Task DecideAsync()
    {
        var waiting = Stopwatch.StartNew();
        while (!OwnCluster.IsTerminated)
        {
            switch (await TryJudgeAsync().ConfigureAwait(false))
            {
                case JoinVerdict.Stay:
                    Problem = null;
                    Consensus.Get(system).Peers.Identity.IsClusterUnconfirmed = false;
                    _passed.SetResult();
                    return;
                case JoinVerdict.Leave leave:
                    Problem = MemberState.Of(system).DownReason = $"This node has joined the wrong Akka cluster. {leave.Reason} {Remedy}";
                    system.ConsensusLog().Error("Leaving the cluster. {0}", Problem);
                    OwnCluster.Leave(OwnCluster.SelfAddress);
                    return;
                case JoinVerdict.Wait wait when waiting.Elapsed >= LongWait:
                    var problem = $"This node starts no singleton or shard until it has identified its Akka cluster. {wait.Reason}";
                    if (Problem is null)
                        system.ConsensusLog().Warning("{0}", problem);
                    Problem = problem;
                    break;
            }

            // At a cold start, the oldest member is about to decide.
            await Task.Delay(waiting.Elapsed < 2 * RetryInterval ? Pause : RetryInterval).ConfigureAwait(false);
        }
    }

    /// <summary>A failed attempt is repeated. This member is given shards in any case, and nobody else would start them.</summary>
    private async Task<JoinVerdict> TryJudgeAsync()
    {
        try
        {
            return await JudgeAsync().ConfigureAwait(false);
        }
        catch (Exception failure) when (!Watchdog.IsShuttingDown(system))
        {
            return new JoinVerdict.Wait($"The last attempt has failed: {failure.Message}");
        }
    }

    private async Task<JoinVerdict> JudgeAsync()
    {
        var (name, address) = (ClusterName.Of(system), OwnCluster.SelfUniqueAddress);
        var members = await ClusterView.ReadMembersAsync(OwnCluster).ConfigureAwait(false);
        if (members.FirstOrDefault(member => member.UniqueAddress == address) is not { } self)
            return new JoinVerdict.Wait("This node was removed from the cluster.");
        var others = members.Where(m => m.UniqueAddress != address && m.Status != Cluster.MemberStatus.Down);
        var (responses, identity) = (new List<MemberResponse>(), Consensus.Get(system).Peers.Identity);
        await foreach (var asked in Task.WhenEach(others.Select(AskAsync)).ConfigureAwait(false))
        {
            responses.Add(await asked.ConfigureAwait(false));
            if (JoinRule.Confirms(Describe(), responses[^1]))
                return new JoinVerdict.Stay();
            if (!JoinRule.IsUndisputed(Describe(), responses[^1]))
                identity.IsClusterUndisputed = false;
        }

        identity.IsClusterUndisputed = responses.TrueForAll(response => JoinRule.IsUndisputed(Describe(), response));
        return JoinRule.Judge(Describe(), responses);

        async Task<MemberResponse> AskAsync(Member member)
        {
            var (hasResponded, theirs) = await AffiliationActor.AskAsync(system, member.Address).ConfigureAwait(false);
            return new MemberResponse(ClusterName.OfMember(name, member.UniqueAddress), member.IsOlderThan(self), hasResponded, theirs);
        }
    }
}
