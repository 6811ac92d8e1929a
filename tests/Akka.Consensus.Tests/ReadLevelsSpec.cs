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

namespace Akka.Consensus.Tests;

/// <summary>
/// Reads at each level from a voter that is cut off from the other voters, and so behind: what it answers, and what checkers of histories
/// say of that.
/// </summary>
public sealed class ReadLevelsSpec : IAsyncLifetime
{
    private const string Name = "counter";

    private readonly TestCluster _cluster =
        TestCluster.ThatCanBeCut($"state-machines.{Name} = \"{typeof(Counter).FullName}, Akka.Consensus.Tests\"");

    private long _time;

    public Task InitializeAsync() => _cluster.InitializeAsync();

    public Task DisposeAsync() => _cluster.DisposeAsync();

    [Fact(DisplayName = "Each level should pass its own checker, and a weaker one not the next")]
    public async Task Each_level_should_pass_its_own_checker()
    {
        var (writer, reader) = (Process(1), Process(2));
        var first = await writer.WriteAsync();
        var behind = await FollowerAsync(writer.Locks);
        await UntilAsync(async () => (await reader.ReadAsync(Consistency.Eventual, behind)).Content.Value == 1);
        await CutOffAsync(behind);
        Recording[] writes = [first, await writer.WriteAsync()];

        // The reader has not seen the second write, the writer has.
        var eventual = await writer.ReadAsync(Consistency.Eventual, behind);
        var old = await reader.ReadAsync(Consistency.Sequential, behind);
        await AssertRefusedAsync(() => writer.ReadAsync(Consistency.Sequential, behind, TimeSpan.FromSeconds(2)));
        var own = await writer.ReadAsync(Consistency.Sequential);

        // Now the writer tells the reader what it has seen.
        var told = Consistency.Causal(CausalToken.Parse(writer.Locks.Seen.ToString()));
        await AssertRefusedAsync(() => reader.ReadAsync(told, behind, TimeSpan.FromSeconds(2)));
        var causal = await reader.ReadAsync(told);
        var latest = await reader.ReadAsync(Consistency.Linearizable);

        Assert.Equal(Verdict.Legal, Linearizable([.. writes, latest]));
        Assert.Equal(Verdict.Illegal, Linearizable([.. writes, old, own]));
        Assert.Equal(Verdict.Legal, SequentialChecker.Check([.. writes, old, own, causal], 0L).Verdict);
        Assert.Equal(Verdict.Illegal, SequentialChecker.Check([.. writes, eventual], 0L).Verdict);
        Assert.Equal(Verdict.Illegal, CausalChecker.Check([.. writes, eventual], 0L).Verdict);

        // To a checker, who has been told goes on where the other was.
        Assert.Equal(Verdict.Legal, CausalChecker.Check([.. writes, causal with { Process = 1 }], 0L).Verdict);
        Assert.Equal(Verdict.Illegal, CausalChecker.Check([.. writes, old with { Process = 1 }], 0L).Verdict);
    }

    [Fact(DisplayName = "A voter that is behind should not show a client a state of the locks before what the client has seen, or was told "
        + "of")]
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

    private Recorder Process(int number) =>
        new(number, _cluster.Member(), () => Interlocked.Increment(ref _time));

    private static async Task<NodeId> FollowerAsync(ReplicatedLocks locks)
    {
        var status = await locks.GetStatusAsync(Patience);
        return new NodeId(status.Members.First(m => m.Id != status.Leader).Id);
    }

    private Task CutOffAsync(NodeId node) => SetAsync(node, Blackhole.Instance);

    private Task SetAsync(NodeId node, ThrottleMode mode) =>
        _cluster.SetThrottleAsync(_cluster.Node(node.Value[^1] - '1'), ThrottleTransportAdapter.Direction.Both, mode);

    /// <summary>A process that notes what it does. An increment is a write of the number that it makes.</summary>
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
