using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Locks;

namespace Akka.Consensus.Cli;

/// <summary><c>lock NAME -- CMD</c>: runs a command while holding a lock.</summary>
internal static class LockCommand
{
    public const string Name = "lock";

    private static readonly TimeSpan ReleasePatience = TimeSpan.FromSeconds(5);

    public static Command Create()
    {
        var name = new Argument<string>("NAME") { Description = "The lock: any text of at most 512 bytes." };
        var run = new Argument<string[]>("CMD")
        {
            Description = "The command to run, and its arguments.",
            Arity = ArgumentArity.OneOrMore,
        };
        var wait = Duration.Option("--wait", "How long to wait for the lock.", Duration.Seconds(30), Duration.Seconds(0));
        var ttl = Duration.Option(
            "--ttl", "How long the lock is kept after this process stops responding.", Duration.Seconds(10), Duration.Seconds(1),
                Duration.Hours(24));
        var shared = new Option<bool>("--shared")
        {
            Description = "Share the lock with other shared holders, but not with an owner that "
            + "holds it exclusively."
        };
        var permits = new Option<int?>("--permits")
        {
            Description = "NAME is a semaphore of N permits: take one of them. All users of the name must give the same N.",
            HelpName = "N",
        };
        permits.Validators.Add(result => CheckPermits(result, shared));
        var command = new Command(Name, "Run CMD while holding the lock NAME.") { name, run, wait, ttl, shared, permits };
        var access = AccessOptions.Of(command);
        command.SetAction(parsed => RunAsync(
            parsed.GetRequiredValue(name),
            parsed.GetValue(shared) ? LockMode.Shared : parsed.GetValue(permits) is null ? LockMode.Exclusive : LockMode.Permits,
            parsed.GetValue(permits) ?? 0,
            CommandAfterDashes(parsed, parsed.GetRequiredValue(run)),
            parsed.GetValue(wait),
            parsed.GetValue(ttl),
            access.From(parsed)));
        return command;
    }

    private static void CheckPermits(OptionResult result, Option shared)
    {
        if (result.Tokens is [var given]
            && !(int.TryParse(given.Value, NumberStyles.None, CultureInfo.InvariantCulture, out var count) && count >= 1))
            result.AddError($"--permits {given.Value} is invalid. Give a number from 1 to {int.MaxValue}.");
        else if (result.Parent is CommandResult command && command.GetResult(shared) is { Implicit: false })
            result.AddError("--permits and --shared cannot be combined, because a name is either a semaphore or a lock.");
    }

    // An unknown word before the -- is a typing error, not the command.
    private static string[] CommandAfterDashes(ParseResult parsed, string[] run)
    {
        var behind = parsed.Tokens.SkipWhile(token => token.Type != TokenType.DoubleDash).Count() - 1;
        if (behind == run.Length)
            return run;

        throw new CliException(
            behind < 0
                ? "Put -- before the command: akka-consensus lock NAME -- CMD."
                : $"{run[0]} is not an option of lock. See `akka-consensus lock --help`.",
            ExitCodes.Usage);
    }

    private static async Task<int> RunAsync(
        string name, LockMode mode, int permits, string[] run, Duration wait, Duration ttl, Access access)
    {
        var (program, times) = (Executable.Find(run[0]), new ClientTimes(SessionTtl: ttl.Length, Request: ClusterQuery.Patience));
        using var relay = new SignalRelay();
        using ICommandGuard guard = OperatingSystem.IsWindows() ? new JobGuard() : CommandGuard.Start();
        await using var connection = new DirectConnection(access, times);
        try
        {
            LockNames.Check(connection.Locks, name);
            // Only the program's name: its arguments may hold secrets.
            var options = new LockOptions { Label = Path.GetFileName(program) };
            var wanted = mode == LockMode.Permits
                ? connection.Locks.GetSemaphore(name, permits, options: options)
                : connection.Locks.Get(name, options with { Mode = mode });
            var acquisition = new Acquisition(connection.Locks, wanted, wait, () => access.Explain(connection));
            await using var held = await acquisition.RunAsync(relay.Received);
            var end = await guard.RunAsync(new GuardOrder(program, run[1..], held.Token.ToString()), LimitsAsync(held, ttl.Length), relay);
            if (end.WasStopped || held.State == LockState.Lost)
                throw new CliException(
                    $"lock {name}: The lock was {WhyEnded(held)} while the command ran. The command was terminated.", ExitCodes.Lost);

            await ReleaseAsync(held, ttl);
            return end.ExitCode;
        }
        catch (OperationCanceledException) when (relay.Signal != 0)
        {
            return ExitCodes.OfSignal(relay.Signal);
        }
    }

    /// <summary>The deadlines of CMD: extended each time that the cluster answers, and at once when the lock is lost.</summary>
    private static async IAsyncEnumerable<RunLimits> LimitsAsync(LockHandle held, TimeSpan timeToLive)
    {
        await foreach (var deadline in held.DeadlinesAsync())
            yield return RunLimits.Before(deadline, timeToLive);
        yield return RunLimits.Now;
    }

    private static string WhyEnded(LockHandle held) => held.Loss switch
    {
        { By: { } by } => $"force-released by {by}",
        not null => "lost",
        null => "about to be lost, because the cluster did not respond,",
    };

    // CMD has ended, and its exit code counts, whether or not the cluster confirms the release.
    private static async Task ReleaseAsync(LockHandle held, Duration ttl)
    {
        try
        {
            using var patience = new CancellationTokenSource(ReleasePatience);
            await held.ReleaseAsync(patience.Token);
        }
        catch (Exception failure) when (failure is OperationCanceledException or TimeoutException or OutcomeUnknownException)
        {
            Failures.Warn($"lock {held.Name}: The release was not confirmed. The lock becomes free within {ttl}.");
        }
    }
}
