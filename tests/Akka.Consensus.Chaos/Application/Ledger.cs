using Akka.Actor;

namespace Akka.Consensus.Chaos.Application;

internal sealed class Counter() : ReplicatedStateMachine<long, int, long>(initial: 0)
{
    protected override (long State, long Answer) Apply(long state, int command) => (state + command, state + command);
}

/// <summary>Keeps writing to a lock, a counter and registers, and records the answers. A lost vote would show in later ones.</summary>
internal sealed class Ledger(ActorSystem system, Layout layout)
{
    /// <summary>Trims the log every few seconds.</summary>
    public static readonly string Settings = $$"""
        akka.persistence.journal.sql.replay-filter.mode = off
        akka.consensus {
          state-machines.counter = "{{typeof(Counter).FullName}}, {{typeof(Counter).Assembly.GetName().Name}}"
          snapshot-interval = 40, log-tail = 20, trim-interval = 60, seats.delete-delay = 1s
        }
        """;

    private const int CountsPerRegister = 10;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(400);

    private readonly string _name = $"ledger/{Guid.NewGuid():N}";

    /// <summary>Raises the counter, and records its new value.</summary>
    public static async Task<long> CountAsync(ActorSystem system, TimeSpan? timeout, CancellationToken stopping)
    {
        var begunAt = Record.Now;
        var count = await ReplicatedStateMachines.Get(system).Get<int, long>("counter").ApplyAsync(1, timeout, stopping);
        new Counted(Counted.Counter, count, begunAt).Write();
        return count;
    }

    public async Task RunAsync(CancellationToken stopping)
    {
        for (; !stopping.IsCancellationRequested; await Task.Delay(layout.Slowdown * Pause, CancellationToken.None))
        {
            try
            {
                await WriteAsync(stopping);
            }
            catch (Exception failure) when (!stopping.IsCancellationRequested)
            {
                // The oracles notice a member that stays without answers.
                Console.WriteLine($"{DateTime.Now:HH:mm:ss.fff} The ledger has failed with {failure.GetType().Name}: {failure.Message}");
            }
        }
    }

    private async Task WriteAsync(CancellationToken stopping)
    {
        var begunAt = Record.Now;
        await using (var held = await ReplicatedLocks.Get(system).Get(_name).AcquireAsync(cancellationToken: stopping))
            new Counted(Counted.Token, held.Token.Value, begunAt).Write();
        var count = await CountAsync(system, timeout: null, stopping);

        // Mostly a register that was decided before, by any member.
        var register = $"register/{Random.Shared.NextInt64(count / CountsPerRegister + 1)}";
        new Decided(register, await ConsensusRegister.Get(system).DecideAsync(register, $"{Guid.NewGuid():N}", stopping)).Write();
    }
}
