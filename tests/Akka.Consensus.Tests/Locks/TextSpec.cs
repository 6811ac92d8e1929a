using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Locks;
using Akka.Consensus.Locks.Session;
using Akka.Consensus.Tests.Owners;
using Akka.Consensus.Transactions;
using Xunit;

namespace Akka.Consensus.Tests.Locks;

/// <summary>
/// Every call that takes a string immediately rejects invalid UTF-16, such as the unpaired surrogate that <c>text[..1024]</c> can produce.
/// </summary>
public sealed class TextSpec : IDisposable
{
    private const string Half = "a\ud83d";

    // No request is sent, because the arguments are validated first.
    private readonly ActorSystem _system = ActorSystem.Create("texts", ConfigurationFactory.ParseString("""
        akka.actor.provider = cluster
        akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
        akka.loglevel = off
        """).WithFallback(Consensus.DefaultConfig()));

    [Fact(DisplayName = "Invalid UTF-16 should cause an ArgumentException in each lock and election call that takes a string")]
    public async Task What_is_no_text_should_be_refused_by_locks()
    {
        var locks = ReplicatedLocks.Get(_system);

        Assert.Throws<ArgumentException>(() => locks.Get(Half));
        Assert.Throws<ArgumentException>(() => locks.Get("x", new LockOptions { Value = Half }));
        Assert.Throws<ArgumentException>(() => locks.GetSemaphore(Half, 2));
        Assert.Throws<ArgumentException>(() => locks.GetSemaphore("x", 2, 1, new LockOptions { Value = Half }));
        Assert.Throws<ArgumentException>(() => locks.GetAll([new LockDemand("x"), new LockDemand(Half)]));
        Assert.Throws<ArgumentException>(() => locks.GetElection(Half));
        await Assert.ThrowsAsync<ArgumentException>(() => locks.GetElection("e").CampaignAsync(Half));
        await Assert.ThrowsAsync<ArgumentException>(() => locks.ListAsync(Half));
        await Assert.ThrowsAsync<ArgumentException>(() => locks.DescribeAsync(Half));
        await Assert.ThrowsAsync<ArgumentException>(() => locks.ListEventsAsync(name: Half));
        await Assert.ThrowsAsync<ArgumentException>(() => locks.ForceReleaseAsync(Half, new FencingToken(1), "operator"));
        var refused = await Assert.ThrowsAsync<ArgumentException>(() => locks.ForceReleaseAsync("x", new FencingToken(1), Half));

        Assert.Contains("UTF-16", refused.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<ArgumentException>(() => locks.EndSessionAsync(1, Half));
    }

    [Fact(DisplayName = "Invalid UTF-16 should be rejected on release and on resign, and the lock should stay held")]
    public async Task What_is_no_text_should_be_refused_by_what_is_held()
    {
        var session = new SessionLease(new(1), TimeSpan.MaxValue, TimeSpan.MaxValue);
        var handle = Handles.Of(session);
        var leads = new Leadership("e", "me", handle);

        await Assert.ThrowsAsync<ArgumentException>(() => handle.ReleaseAsync(Half));
        await Assert.ThrowsAsync<ArgumentException>(() => leads.ResignAsync(Half));

        Assert.Equal(LockState.Held, handle.State);
    }

    [Fact(DisplayName = "Invalid UTF-16 should be rejected by the lock broker, with the reason")]
    public async Task What_is_no_text_should_be_refused_by_the_broker()
    {
        var owner = new OwnerProbe(_system);

        owner.Ask(new LockBroker.Acquire(Half));
        Assert.IsType<ArgumentException>((await owner.ToldAsync<LockBroker.Failed>()).Cause);
        owner.Ask(new LockBroker.Acquire("x"));
        owner.Ask(new LockBroker.Release("x", Half));
        Assert.Contains("UTF-16", (await owner.ToldAsync<LockBroker.Failed>()).Reason, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "Invalid UTF-16 should cause an ArgumentException in each register and transaction call that takes a string")]
    public async Task What_is_no_text_should_be_refused_by_registers_and_transactions()
    {
        var registers = ConsensusRegister.Get(_system);

        await Assert.ThrowsAsync<ArgumentException>(() => registers.DecideAsync(Half, "value"));
        await Assert.ThrowsAsync<ArgumentException>(() => registers.DecideAsync("x", Half));
        await Assert.ThrowsAsync<ArgumentException>(() => registers.ReadTextAsync(Half));
        Assert.Throws<ArgumentException>(() => AtomicCommit.Get(_system)
            .Begin(new TransactionOptions { Id = Half, Protocol = CommitProtocol.TwoPhase }));
        Assert.Throws<ArgumentException>(() => HoldLocks.Of("x", Half));
    }

    [Fact]
    public void Locks_that_cannot_be_held_together_should_be_refused()
    {
        Assert.Contains("1 to 64 locks", RefusalOf(), StringComparison.Ordinal);
        Assert.Contains("1 to 64 locks", RefusalOf([.. Enumerable.Range(1, 65).Select(i => $"{i}")]), StringComparison.Ordinal);
        Assert.Contains("only once", RefusalOf("a", "a"), StringComparison.Ordinal);

        static string RefusalOf(params string[] names) => Assert.Throws<ArgumentException>(() => HoldLocks.Of(names)).Message;
    }

    [Fact(DisplayName = "A voter should not start under an id or in a group whose name is not valid UTF-16")]
    public void A_configured_name_that_is_no_text_should_be_refused()
    {
        foreach (var key in new[] { "node-id", "group" })
        {
            var config = ConfigurationFactory.ParseString($"akka.consensus.{key} = \"{Half}\"").WithFallback(Consensus.DefaultConfig());
            Assert.Throws<ConsensusConfigurationException>(() => ConsensusSettings.Create(config));
        }
    }

    public void Dispose() => _system.Dispose();
}
