namespace Akka.Consensus.TestKit.Nodes;

/// <summary>Waits for another actor or process.</summary>
internal static class Wait
{
    /// <summary>Far longer than anything in these tests takes, even on a busy machine. A test that hangs fails after this time.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>Waits until a condition is true.</summary>
    /// <param name="condition">The condition.</param>
    /// <param name="seen">Describes what was seen instead, for the failure; may be null.</param>
    /// <exception cref="TimeoutException">The condition was still false after <see cref="Patience"/>.</exception>
    public static async Task UntilAsync(Func<Task<bool>> condition, Func<string>? seen = null)
    {
        using var patience = new CancellationTokenSource(Patience);
        while (!await condition())
        {
            if (patience.IsCancellationRequested)
                throw new TimeoutException($"The condition was not met in time. Last seen: {seen?.Invoke()}.");
            await Task.Delay(PollInterval, CancellationToken.None);
        }
    }

    /// <inheritdoc cref="UntilAsync(Func{Task{bool}}, Func{string})"/>
    public static Task UntilAsync(Func<bool> condition, Func<string>? seen = null) => UntilAsync(() => Task.FromResult(condition()), seen);
}
