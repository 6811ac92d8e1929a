using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;

namespace Akka.Consensus.Tests.Journal;

/// <summary>A cluster of one voter in this process, with optional settings under <c>akka.consensus</c>.</summary>
internal sealed class SoleVoter : IAsyncDisposable
{
    public SoleVoter(string folder, string settings = "", string id = "node-1", Config? further = null, Setup? setup = null)
    {
        var bootstrap = BootstrapSetup.Create().WithConfig(TestBed.BaseConfig($$"""
            akka.loglevel = {{further?.GetString("akka.loglevel") ?? "ERROR"}}
            akka { cluster.roles = ["consensus", "consensus-node.{{id}}", "consensus-group.default"] }
            akka.consensus { node-id = {{id}}, members = [{{id}}], data-dir = {{Quoted(folder)}}, restart.max-backoff = 200ms
              client.session-ttl = 10m, {{settings}} }
            """).WithFallback(further ?? Config.Empty));
        System = ActorSystem.Create("consensus", setup is null ? ActorSystemSetup.Create(bootstrap) : bootstrap.And(setup));
        (Restarts, Log) = (new RestartWatch(System), new RecordedLog(System));
        try
        {
            Consensus = Consensus.Get(System);
        }
        catch
        {
            // The journal may be open already, and the test will delete it. If it could not be opened, the wait throws the same refusal.
            Task.Run(() => LocalGroup.AbortAsync(System)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing).GetAwaiter().GetResult();
            throw;
        }
    }

    public ActorSystem System { get; }

    public Consensus Consensus { get; }

    /// <summary>Only errors, unless the further configuration has another level.</summary>
    public RecordedLog Log { get; }

    /// <summary>Fails the test on disposal if a role failed unexpectedly.</summary>
    public RestartWatch Restarts { get; }

    /// <summary>Acquires and releases a lock, which requires the journal.</summary>
    public async Task LockOnceAsync()
    {
        Cluster.Cluster.Get(System).Join(Cluster.Cluster.Get(System).SelfAddress);
        await using var held = await ReplicatedLocks.Get(System).Get("a").AcquireAsync(Patience);
    }

    /// <summary>Waits until the voter has stopped permanently, which the test expects.</summary>
    /// <returns>The reason.</returns>
    public Task<string> FailedAsync()
    {
        Restarts.AreExpected = true;
        return Consensus.Failed.WaitAsync(Patience);
    }

    public async ValueTask DisposeAsync()
    {
        await System.Terminate();
        await LocalGroup.UntilClosedAsync(System);
        Restarts.AssertNone();
    }
}
