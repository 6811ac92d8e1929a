using System.CommandLine;
using System.Globalization;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Locks;

namespace Akka.Consensus.Cli;

/// <summary><c>release NAME --force</c>: revokes a lock from its holders, or with <c>--end-delay</c> ends the delay after a loss.</summary>
internal static class ReleaseCommand
{
    private const string EndDelayHint = "To end the delay, run the command with --end-delay.";

    public static Command Create()
    {
        var name = new Argument<string>("NAME") { Description = "The lock." };
        var force = new Option<bool>("--force") { Description = "Confirm the release: the holder may still be working under the lock." };
        var endDelay = new Option<bool>("--end-delay") { Description = "End the lock delay that is in effect, and release no holder." };
        var by = OperatorOption.Create("The operator's name, shown to the holder and in the history.");
        var token = TokenOption();
        var json = ClusterQuery.JsonOption();
        var command = new Command("release", "Force-release a lock, or end its lock delay.") { name, force, endDelay, by, token, json };
        var options = AccessOptions.Of(command);
        command.SetAction(parsed =>
        {
            var access = options.From(parsed);
            var lockName = parsed.GetRequiredValue(name);
            LockNames.CheckKnown(lockName);
            var who = OperatorOption.Checked(parsed.GetRequiredValue(by));
            var effect = parsed.GetValue(endDelay) ? "ends the lock delay" : "force-releases the lock";
            return parsed.GetValue(force)
                ? RunAsync(lockName, who, parsed.GetValue(token), parsed.GetValue(endDelay), access, parsed.GetValue(json))
                : throw new CliException($"release {lockName}: This {effect}. The next waiter gets the lock while the holder may still be "
                    + "working. Use --force to confirm.", ExitCodes.Usage);
        });
        return command;
    }

    private static Option<FencingToken?> TokenOption() => new("--token")
    {
        Description = "Release only the current or lost grant with this token; the default is all grants.",
        HelpName = "T",
        CustomParser = result =>
        {
            var text = result.Tokens[0].Value;
            if (long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var value) && value > 0)
                return new FencingToken(value);
            result.AddError($"--token {text} is invalid. Give a number, as `akka-consensus locks NAME` shows it.");
            return null;
        },
    };

    private static Task<int> RunAsync(string name, string by, FencingToken? token, bool endsDelay, Access access, bool json) =>
        ClusterQuery.AskAsync(access, async (locks, stop) =>
        {
            var details = await locks.DescribeAsync(name, ClusterQuery.Patience, stop);
            var holders = endsDelay ? [] : HoldersOf(details, token);
            var keptBack = endsDelay ? DelaysOf(details, token) : [];
            var taken = new List<ClaimStatus>();
            foreach (var holder in holders)
            {
                // An owner loses all its holds at once.
                if (taken.Exists(t => holder.Owner > 0 && (t.Request.Session, t.Owner) == (holder.Request.Session, holder.Owner))
                    || await locks.ForceReleaseAsync(name, holder.Token!.Value, by, ClusterQuery.Patience, stop))
                    taken.Add(holder);
                else
                    Failures.Warn($"release {name}: {holder.Client} has already released the lock.");
            }

            var freed = new List<KeptBackStatus>();
            foreach (var kept in keptBack)
            {
                if (await locks.EndDelayAsync(name, kept.Token, by, ClusterQuery.Patience, stop))
                    freed.Add(kept);
            }

            if (!endsDelay && token is null && details.Holding > details.Holders.Count)
                Failures.Warn($"release {name}: {details.Holding - details.Holders.Count} more owners hold the lock. Run the command "
                    + "again.");
            var still = taken.Count > 0 ? (await locks.DescribeAsync(name, ClusterQuery.Patience, stop)).KeptBack : [];
            if (still.Count > 0)
                Failures.Warn($"release {name}: The lock delay is in effect for up to {Words.Of(still.Max(k => k.Delay))}, as the holder "
                    + $"requested. {EndDelayHint}");
            if (json)
                Terminal.Out.Line(Json.Text(ToJson(name, by, taken, freed)));
            else
                Print(taken, freed);

            return taken.Count + freed.Count > 0 ? ExitCodes.Success : ExitCodes.Failure;
        });

    private static List<ClaimStatus> HoldersOf(LockDetails details, FencingToken? token)
    {
        if (details.Holders.Where(h => token is null || h.Token == token).ToList() is [_, ..] wanted)
            return wanted;
        var name = details.Name;
        var found = details.Holders.Count == 0 ? "The lock is not held."
            : $"The lock is not held with token {token}. See akka-consensus locks {name}.";
        var isDelayed = details.KeptBack.Any(k => token is null || k.Token == token);
        throw new CliException($"release {name}: {found}" + (isDelayed ? $" Its lock delay is in effect. {EndDelayHint}" : ""));
    }

    private static List<KeptBackStatus> DelaysOf(LockDetails details, FencingToken? token) =>
        details.KeptBack.Where(k => token is null || k.Token == token).ToList() is [_, ..] wanted ? wanted
            : throw new CliException($"release {details.Name}: No lock delay is in effect{(token is null ? "" : $" for token {token}")}.");

    private static void Print(List<ClaimStatus> taken, List<KeptBackStatus> freed)
    {
        if (taken.Count > 0 || freed.Count == 0)
        {
            TextTable.Write(Terminal.Out,
            [
                ["TAKEN FROM", "SESSION", "TOKEN", "HELD FOR"],
                .. taken.Select(c => new[] { c.Client, $"{c.Request.Session}", $"{c.Token}", Words.AgeOf(c, Words.MoreThan) }),
            ]);
            Terminal.Out.Line($"Count: {taken.Count} taken");
        }

        if (freed.Count == 0)
            return;
        TextTable.Write(Terminal.Out,
        [
            ["KEPT BACK FOR", "TOKEN", "DELAY"],
            .. freed.Select(k => new[] { k.Client, $"{k.Token}", Words.Of(k.Delay) }),
        ]);
        Terminal.Out.Line($"Count: {freed.Count} delays ended");
    }

    private static ReleaseJson ToJson(string name, string by, List<ClaimStatus> taken, List<KeptBackStatus> freed) => new(
        name, by, taken.Count, [.. taken.Select(c => new TakenJson(c.Client, c.Request.Session.Value, $"{c.Token}"))],
        [.. freed.Select(KeptBackJson.Of)]);
}
