using System.CommandLine;
using System.Diagnostics;
using Akka.Consensus.Core.Configuration;

namespace Akka.Consensus.Cli;

/// <summary><c>members</c>: shows and changes who votes.</summary>
internal static class MembersCommand
{
    public static Command Create()
    {
        var json = ClusterQuery.JsonOption();
        var learner = new Option<bool>("--learner") { Description = "Add the nodes as learners, which copy the log but do not vote." };
        var with = new Option<string[]>("--with")
        {
            Description = "A new node or a learner that votes instead; repeatable.",
            HelpName = "ID",
            Required = true,
        };
        var force = new Option<bool>("--force") { Description = "Remove a first voter even if maps lose their copy on that node." };
        var command = new Command("members", "List or change the voters and learners.")
        {
            json,
            Change("add", "Add nodes that were started with `node --join`.",
                (ids, parsed) => parsed.GetValue(learner) ? MemberChange.AddLearners(ids) : MemberChange.Add(ids), learner),
            Change("promote", "Promote learners to voters.", (ids, _) => MemberChange.Add(ids)),
            Change("remove", "Remove members permanently.",
                (ids, parsed) => new MemberChange { Removed = ids, Force = parsed.GetValue(force) }, force),
            Change("replace", "Remove voters and add others, in one step.",
                (ids, parsed) => new MemberChange { Removed = ids, Voters = parsed.GetRequiredValue(with), Force = parsed.GetValue(force) },
                with, force),
        };
        var access = AccessOptions.Of(command);
        command.SetAction(parsed => AskAsync(access.From(parsed),
            async (members, stop) => Print(await members.ListAsync(stop), parsed.GetValue(json))));
        return command;
    }

    /// <summary>Creates a command that does something to one node, and says so.</summary>
    public static Command AboutNode(string name, string description, Func<IConsensusMembers, string, CancellationToken, Task> run,
        string done)
    {
        var node = new Argument<string>("NODE") { Description = "The node's id, or its name." };
        var command = new Command(name, description) { node };
        var access = AccessOptions.Of(command);
        command.SetAction(parsed => AskAsync(access.From(parsed), async (members, stop) =>
        {
            await run(members, parsed.GetRequiredValue(node), stop);
            Terminal.Out.Line($"{parsed.GetValue(node)} {done}");
        }));
        return command;
    }

    /// <summary>Makes a change, and reports its progress.</summary>
    public static async Task ChangeAsync(IConsensusMembers members, MemberChange change, CancellationToken stop)
    {
        await members.ChangeAsync(change, new ChangeProgress(change), stop);
        Terminal.Out.Lines(
        [
            .. change.Voters.Select(id => $"{id} votes"),
            .. change.Learners.Select(id => $"{id} learns"),
            .. change.Removed.Select(id => $"{id} is removed, and may be stopped"),
        ]);
    }

    private static Command Change(string name, string description, Func<string[], ParseResult, MemberChange> read, params Option[] further)
    {
        var ids = new Argument<string[]>("ID") { Description = "The ids of the nodes.", Arity = ArgumentArity.OneOrMore };
        var dryRun = new Option<bool>("--dry-run") { Description = "Only show the effect on fault tolerance." };
        var command = new Command(name, description) { ids, dryRun };
        foreach (var option in further)
            command.Add(option);
        var access = AccessOptions.Of(command);
        command.SetAction(parsed => AskAsync(access.From(parsed), async (members, stop) =>
        {
            var change = read(parsed.GetRequiredValue(ids), parsed);
            Terminal.Out.Line((await members.PlanAsync(change, stop)).ToString());
            if (!parsed.GetValue(dryRun))
                await ChangeAsync(members, change, stop);
        }));
        return command;
    }

    private static Task<int> AskAsync(Access access, Func<IConsensusMembers, CancellationToken, Task> ask) =>
        ClusterQuery.AskAsync(access, async (ClusterConnection connection, CancellationToken stop) =>
        {
            try
            {
                await ask(connection.Members, stop);
                return ExitCodes.Success;
            }
            catch (ArgumentException wrong)
            {
                throw new CliException(wrong.Message.Split(" (Parameter", 2)[0], ExitCodes.Usage);
            }
        });

    private static void Print(GroupMembers group, bool json)
    {
        if (json)
        {
            var members = group.Members.Select(m =>
                new GroupMemberJson(m.Id, NameOf(m.Role), m.Since, m.Answers, m.Behind, HealthWords.Of(m.Health), m.Version, m.IsDrained));
            Terminal.Out.Line(Json.Text(new MembersJson(group.Configuration, group.Leader, group.IsChanging, [.. members], group.Removed,
                group.ToleratedFailures)));
            return;
        }

        TextTable.Write(Terminal.Out,
        [
            ["ID", "ROLE", "SINCE", "STATUS", "BEHIND", "VERSION"],
            .. group.Members.Select(m => new[]
            {
                m.Id, NameOf(m.Role), $"{m.Since}",
                m is { Health: MemberHealth.Healthy, IsDrained: false } && m.Id == group.Leader ? "leads" : HealthWords.Of(m),
                m.Answers ? $"{m.Behind}" : "-", m.Version ?? "-",
            }),
        ]);
        Terminal.Out.Line($"Configuration: {group.Configuration}{(group.IsChanging ? ", a change is under way" : "")}");
        if (group.Removed.Count > 0)
            Terminal.Out.Line($"Removed: {string.Join(", ", group.Removed)}");
        Terminal.Out.Line(HealthWords.Tolerance(group.ToleratedFailures));
    }

    private static string NameOf(MemberRole role) => role switch
    {
        MemberRole.Voter => "voter",
        MemberRole.Learner => "learner",
        _ => "leaving",
    };

    /// <summary>Says what a change waits for: when that changes, and at most once a second.</summary>
    private sealed class ChangeProgress(MemberChange change) : IProgress<GroupMembers>
    {
        private readonly Stopwatch _quiet = Stopwatch.StartNew();
        private string? _said;

        public void Report(GroupMembers value)
        {
            var awaited = Awaited(value);
            if (awaited == _said || _quiet.Elapsed.TotalSeconds < 1)
                return;
            Terminal.Out.Line($"waiting for {_said = awaited}");
            _quiet.Restart();
        }

        private string Awaited(GroupMembers group)
        {
            if (change.Voters.Concat(change.Learners).Except(group.Members.Select(m => m.Id)).FirstOrDefault() is { } unheard)
                return $"{unheard} to respond";
            if (group.Members.FirstOrDefault(m => m.Role == MemberRole.Learner && change.Voters.Contains(m.Id)) is { } learner)
            {
                return learner.Answers
                    ? $"{learner.Id} to catch up: {learner.Behind} entries are left"
                    : $"{learner.Id}, which is unreachable; `members remove {learner.Id}` cancels this change";
            }

            if (!group.IsChanging && group.Members.FirstOrDefault(m => change.Voters.Contains(m.Id)
                && m.Health is MemberHealth.Silent or MemberHealth.NotVoting) is { } voter)
                return $"{voter.Id} to vote";
            return !group.IsChanging && group.Members.FirstOrDefault(m => m.Role == MemberRole.Leaving) is { } leaving
                ? $"{leaving.Id} to leave{(leaving.Answers ? ", after the transactions that began with it: see `transactions`" : "")}"
                : "a majority of the new voters to have the log, the registers and the transactions";
        }
    }
}
