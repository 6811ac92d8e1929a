using Akka.Actor;

namespace Akka.Consensus.MultiNode.Tests.Hosts;

/// <summary>A process that holds two locks, the second with a delay. A line of input begins a shutdown that lasts until the next.</summary>
internal static class LockHolder
{
    public const string Command = "hold";
    public const string Holding = "holding the locks";
    public const string Stopping = "shutting down";

    public static async Task RunAsync(string name, string hocon)
    {
        using var system = ActorSystem.Create("holder", $$"""
            akka.actor.provider = remote
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
            akka.coordinated-shutdown.default-phase-timeout = 1h
            {{hocon}}
            """);
        var locks = ReplicatedLocks.Get(system);
        await using var plain = await locks.Get(name).AcquireAsync();
        await using var delayed = await locks.Get($"{name}/delayed", new() { Delay = TimeSpan.FromMinutes(1) }).AcquireAsync();
        await Console.Out.WriteLineAsync(Holding);

        await Console.In.ReadLineAsync();
        CoordinatedShutdown.Get(system).AddTask(CoordinatedShutdown.PhaseServiceStop, "slow-work", async () =>
        {
            await Console.Out.WriteLineAsync(Stopping);
            await Console.In.ReadLineAsync();
            return Done.Instance;
        });
        await system.Terminate();
    }
}
