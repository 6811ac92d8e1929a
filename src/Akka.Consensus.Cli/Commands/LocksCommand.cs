using System.CommandLine;
using Akka.Consensus.Locks;

namespace Akka.Consensus.Cli;

/// <summary><c>locks</c>: lists the held locks; with a name, the holders and the waiters of that lock.</summary>
internal static class LocksCommand
{
    public static Command Create()
    {
        var name = new Argument<string?>("NAME")
        {
            Description = "Show only this lock, with all its holders and waiters in order.",
            Arity = ArgumentArity.ZeroOrOne
        };
        var prefix = new Option<string>("--prefix") { Description = "List only the locks whose names begin with TEXT.", HelpName = "TEXT" };
        var all = new Option<bool>("--all") { Description = "Also list the locks of leases, elections, partitions and cluster members." };
        var json = ClusterQuery.JsonOption();
        var command = new Command("locks", "List the application's locks and their holders.") { name, prefix, all, json };
        command.Validators.Add(result =>
        {
            if (result.GetResult(name) is { Tokens.Count: > 0 } && result.GetResult(prefix) is not null)
                result.AddError("Give NAME or --prefix, not both.");
        });
        var options = AccessOptions.Of(command);
        command.SetAction(parsed =>
        {
            var access = options.From(parsed);
            return parsed.GetValue(name) is { } one
                ? DescribeAsync(one, access, parsed.GetValue(json))
                : ListAsync(parsed.GetValue(prefix) ?? "", parsed.GetValue(all), access, parsed.GetValue(json));
        });
        return command;
    }

    private static async Task<int> ListAsync(string prefix, bool all, Access access, bool json)
    {
        if (prefix.Length > 0)
            LockNames.CheckKnown(prefix);
        var found = await ClusterQuery.AskAsync(access,
            (locks, stop) => LockSearch.ListAsync(locks, prefix, all, ClusterQuery.Patience, stop));
        if (json)
            Terminal.Out.Line(Json.Text(new LocksJson(found.Items.Count, [.. found.Items.Select(ToJson)]) { Unheld = found.Unheld }));
        else
            Terminal.Out.Lines(LockLines.Of(found));

        return ExitCodes.Success;
    }

    private static async Task<int> DescribeAsync(string name, Access access, bool json)
    {
        LockNames.CheckKnown(name);
        var details = await ClusterQuery.AskAsync(access, (locks, stop) => locks.DescribeAsync(name, ClusterQuery.Patience, stop));
        if (json)
            Terminal.Out.Line(Json.Text(ToJson(details)));
        else
            Terminal.Out.Lines(LockLines.Of(details));

        return ExitCodes.Success;
    }

    private static LockJson ToJson(LockStatus l) =>
        new(l.Name, l.Holder, l.Token.ToString(), l.Session, l.Waiting, Words.Of(l.Mode, l.Permits), l.Holders, l.Permits, l.Value);

    private static LocksJson ToJson(LockDetails details)
    {
        if (details.Holders.Count == 0 && details.Waiting == 0 && details.KeptBack.Count == 0)
            return new LocksJson(0, []);
        var first = details.Holders.Count > 0 ? details.Holders[0] : null;
        var mode = first ?? (details.Waiters.Count > 0 ? details.Waiters[0] : null);
        return new LocksJson(1,
        [
            new LockJson(details.Name, first?.Client, first?.Token?.ToString(), first?.Request.Session.Value, details.Waiting,
                mode is null ? Words.None : Words.Of(mode.Mode, details.Permits), details.Holding, details.Permits, first?.Value)
            {
                HeldBy = [.. details.Holders.Select(c => ToJson(c, details.Permits))],
                Waiters = [.. details.Waiters.Select(c => ToJson(c, details.Permits))],
                KeptBack = [.. details.KeptBack.Select(KeptBackJson.Of)],
            },
        ]);
    }

    private static ClaimJson ToJson(ClaimStatus claim, int permits) => new(
        claim.Client, claim.Request.Session.Value, claim.Request.Sequence, claim.Owner, Words.Of(claim.Mode, permits), claim.Count,
        claim.Token?.ToString(), claim.Age?.TotalSeconds, claim.Value, claim.Label, claim.TraceId, claim.Node,
        claim.MinimumAge?.TotalSeconds);
}
