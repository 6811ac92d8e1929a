using Akka.Actor;
using Akka.Consensus.Checkers;
using Akka.Consensus.Checkers.Models;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Locks;
using Akka.Consensus.Tests.StateMachines;
using Akka.Remote.Transport;
using Xunit;
using Recording = Akka.Consensus.Checkers.Operation<Akka.Consensus.Checkers.Access<string, long>>;

namespace Akka.Consensus.Tests.Locks;

/// <summary>
/// Reads at each consistency level from a voter that lags because it is cut off from the other voters. The history checkers verify the
/// results.
/// </summary>
public sealed class ReadLevelsSpec : IAsyncLifetime
{
    private const string Name = "counter";

    private readonly TestCluster _cluster = TestCluster.ThatCanBeCut(
        $"{TestCluster.QuickFailover}, state-machines.{Name} = \"{typeof(Counter).FullName}, Akka.Consensus.Tests\"");

    private readonly List<ActorSystem> _processes = [];
    private long _time;

    public Task InitializeAsync() => _cluster.InitializeAsync();

    public Task DisposeAsync() => _cluster.DisposeAsync();

    [Fact(DisplayName = "Each consistency level should pass its own checker, and a weaker level should fail the next stronger one")]
    public async Task Each_level_should_pass_its_own_checker()
    {
        var (writer, reader) = (Process(1), Process(2));
        var first = await writer.WriteAsync();
        var behind = await FollowerAsync(writer.Locks);
        await UntilAsync(async () => (await reader.ReadAsync(Consistency.Eventual, behind)).Content.Value == 1);
        await CutOffAsync(behind);
        Recording[] writes = [first, await writer.WriteAsync()];

        // The writer has seen the second write, but the reader has not.
        var eventual = await writer.ReadAsync(Consistency.Eventual, behind);
        var old = await reader.ReadAsync(Consistency.Sequential, behind);
        await AssertRefusedAsync(() => writer.ReadAsync(Consistency.Sequential, behind, TimeSpan.FromSeconds(2)));
        var own = await writer.ReadAsync(Consistency.Sequential);

        // The writer now passes its causal token to the reader.
        var told = Consistency.Causal(CausalToken.Parse(writer.Locks.Seen.ToString()));
        await AssertRefusedAsync(() => reader.ReadAsync(told, behind, TimeSpan.FromSeconds(2)));
        var causal = await reader.ReadAsync(told);
        var latest = await reader.ReadAsync(Consistency.Linearizable);

        Assert.Equal(Verdict.Legal, Linearizable([.. writes, latest]));
        Assert.Equal(Verdict.Illegal, Linearizable([.. writes, old, own]));
        Assert.Equal(Verdict.Legal, SequentialChecker.Check([.. writes, old, own, causal], 0L).Verdict);
        Assert.Equal(Verdict.Illegal, SequentialChecker.Check([.. writes, eventual], 0L).Verdict);
        Assert.Equal(Verdict.Illegal, CausalChecker.Check([.. writes, eventual], 0L).Verdict);

        // For the checker, a process that received a token continues the history of the sender.
        Assert.Equal(Verdict.Legal, CausalChecker.Check([.. writes, causal with { Process = 1 }], 0L).Verdict);
        Assert.Equal(Verdict.Illegal, CausalChecker.Check([.. writes, old with { Process = 1 }], 0L).Verdict);
    }

    [Fact(DisplayName = "A lagging voter should not return a lock state older than the client has seen or its causal token requires")]
    public async Task A_voter_that_is_behind_should_not_show_old_locks()
    {
        var (owner, other) = (Process(1).Locks, Process(2).Locks);
        await using (await owner.Get("before").AcquireAsync(Patience))
        {
        }

        var behind = await FollowerAsync(owner);
        await CutOffAsync(behind);
        await using var held = await owner.Get("after").AcquireAsync(Patience);
        Task<LockQueryAnswer> AskAsync(ReplicatedLocks locks, Consistency consistency, TimeSpan timeout) =>
            locks.Client.AskAsync<LockQueryAnswer>(
            id => new LockQuery(default, id, held.Name, "", IsLinearizable: true), consistency, timeout, CancellationToken.None, behind);

        Assert.Empty((await AskAsync(owner, Consistency.Eventual, Patience)).Locks);
        Assert.Empty((await AskAsync(other, Consistency.Sequential, Patience)).Locks);
        await AssertRefusedAsync(() => AskAsync(owner, Consistency.Sequential, TimeSpan.FromSeconds(2)));
        await AssertRefusedAsync(() => AskAsync(other, Consistency.Causal(owner.Seen), TimeSpan.FromSeconds(2)));
        Assert.Equal(held.Token, Assert.Single(await owner.ListAsync(held.Name, Consistency.Sequential, Patience)).Token);
        Assert.Equal(held.Token, Assert.Single(await other.ListAsync(held.Name, Consistency.Causal(owner.Seen), Patience)).Token);

        await SetAsync(behind, Unthrottled.Instance);
        Assert.Equal(held.Token, Assert.Single((await AskAsync(owner, Consistency.Sequential, Patience)).Locks).Token);
    }

    private static Verdict Linearizable(IEnumerable<Recording> history) => LinearizabilityChecker.Check(new RegisterModel<long>(0),
        [.. history.Select(o => new Operation<RegisterOp<long>>(o.Process,
            o.Content.IsWrite ? RegisterOp.Write(o.Content.Value) : RegisterOp.Read(o.Content.Value), o.Call, o.Return))]).Verdict;

    private static async Task AssertRefusedAsync(Func<Task> read) => await Assert.ThrowsAsync<ConsensusUnavailableException>(read);

    private Recorder Process(int number)
    {
        _processes.Add(_cluster.Member());
        return new Recorder(number, _processes[^1], () => Interlocked.Increment(ref _time));
    }

    /// <summary>A follower whose address every process knows. A member that has just joined would ask another voter in its place.</summary>
    private async Task<NodeId> FollowerAsync(ReplicatedLocks locks)
    {
        var status = await locks.GetStatusAsync(Patience);
        var follower = new NodeId(status.Members.First(m => m.Id != status.Leader).Id);
        await UntilAsync(() => _processes.All(process => Consensus.Get(process).Peers.Find(follower) is not null));
        return follower;
    }

    private Task CutOffAsync(NodeId node) => SetAsync(node, Blackhole.Instance);

    private Task SetAsync(NodeId node, ThrottleMode mode) =>
        _cluster.SetThrottleAsync(_cluster.Node(node.Value[^1] - '1'), ThrottleTransportAdapter.Direction.Both, mode);

    /// <summary>A process that records its operations. An increment is recorded as a write of the resulting number.</summary>
    private sealed class Recorder(int number, ActorSystem system, Func<long> tick)
    {
        public ReplicatedLocks Locks { get; } = (ReplicatedLocks)ReplicatedLocks.Get(system);

        public async Task<Recording> WriteAsync()
        {
            var call = tick();
            var written = await ReplicatedStateMachines.Get(system).ApplyAsync(Name, Counter.Write(1), Patience);
            return new Recording(number, Access.Write(Name, Counter.Read(written)), call, tick());
        }

        public async Task<Recording> ReadAsync(Consistency consistency, NodeId? only = null, TimeSpan? timeout = null)
        {
            var call = tick();
            var answer = await Locks.Client.AskAsync<StateMachineQueryAnswer>(
                id => new StateMachineQuery(default, id, Name, new Value([]), IsLinearizable: true), consistency, timeout ?? Patience,
                    default,
                only);
            var value = answer.Answer is CommandResult read ? Counter.Read(read.Result.Bytes) : 0;
            return new Recording(number, Access.Read(Name, value), call, tick());
        }
    }
}
