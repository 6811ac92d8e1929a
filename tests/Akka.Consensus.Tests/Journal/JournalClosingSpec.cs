using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Journal;
using Xunit;

namespace Akka.Consensus.Tests.Journal;

/// <summary>Once the termination of an ActorSystem has been awaited, a new one may start on its data directory.</summary>
public sealed class JournalClosingSpec : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("akka-consensus-").FullName;
    private readonly ManualResetEventSlim _gate = new();

    [Fact(DisplayName = "A system should have closed its journal when Terminate completes")]
    public async Task A_terminated_system_should_have_closed_its_journal()
    {
        var system = Start(out var journal);
        HoldUpClosing(system);

        var terminated = system.Terminate();
        await system.WhenTerminated;
        Assert.False(journal.Closed.IsCompleted);
        _gate.Set();
        await terminated;

        Assert.True(journal.Closed.IsCompletedSuccessfully);
    }

    [Fact(DisplayName = "A new system should wait for the journal of a terminated system to close")]
    public async Task A_system_should_wait_for_the_journal_of_one_that_has_ended()
    {
        var former = Start(out var journal);
        HoldUpClosing(former);
        _ = former.Terminate();
        await former.WhenTerminated;

        using var started = new ManualResetEventSlim();
        var opening = Task.Run(() =>
        {
            var next = Create();
            started.Set();
            return (next, Open(next));
        });
        started.Wait();
        Assert.False(journal.Closed.IsCompleted);
        _gate.Set();

        var (system, opened) = await opening;
        Assert.NotSame(journal, opened);
        await system.Terminate();
    }

    [Fact(DisplayName = "A new system should not wait for the journal of a running system")]
    public async Task The_journal_of_a_running_system_should_not_be_waited_for()
    {
        var running = Start(out _);
        var second = Create();

        var refused = Assert.Throws<JournalException>(() => Open(second));

        Assert.Contains("in use", refused.Message, StringComparison.Ordinal);
        await second.Terminate();
        await running.Terminate();
    }

    public void Dispose()
    {
        _gate.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private static JournalExtension Open(ActorSystem system) => JournalExtension.OpenDirectory((ExtendedActorSystem)system, _ => { });

    /// <summary>Termination callbacks run one by one, newest first, and WhenTerminated waits only for the newest.</summary>
    private void HoldUpClosing(ActorSystem system)
    {
        system.RegisterOnTermination(_gate.Wait);
        system.RegisterOnTermination(() => { });
    }

    private ActorSystem Start(out JournalExtension journal)
    {
        var system = Create();
        journal = Open(system);
        return system;
    }

    private ActorSystem Create() => ActorSystem.Create("consensus", ConfigurationFactory.ParseString($$"""
        akka { loglevel = OFF, coordinated-shutdown.run-by-clr-shutdown-hook = off, consensus.data-dir = {{Quoted(_folder)}} }
        """).WithFallback(Consensus.DefaultConfig()));
}
