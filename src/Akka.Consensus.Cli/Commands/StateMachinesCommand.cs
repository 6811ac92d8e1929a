using System.CommandLine;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Locks;

namespace Akka.Consensus.Cli;

/// <summary><c>state-machines</c>: shows the state machines and Paxos maps, and deals with their problems.</summary>
internal static class StateMachinesCommand
{
    public static Command Create()
    {
        var json = ClusterQuery.JsonOption();
        var command = new Command("state-machines", "List, repair or retire state machines and Paxos maps.")
        {
            json, CreateSkip(), CreateRetire(), CreateRepair(),
        };
        var access = AccessOptions.Of(command);
        command.SetAction(async parsed =>
        {
            var status = await ClusterQuery.AskAsync(access.From(parsed),
                (locks, stop) => locks.GetStatusAsync(ClusterQuery.Patience, stop));
            if (parsed.GetValue(json))
                Terminal.Out.Line(Json.Text(StateMachineRows.ToJson(status)));
            else
                Terminal.Out.Lines(GroupLines.OfStateMachines(status));
            return ExitCodes.Success;
        });
        return command;
    }

    /// <summary>The state machine that a name means: the one of that name, or else the map.</summary>
    public static string Resolve(string name, GroupStatus status)
    {
        var map = StateMachineSetup.NameOfMap(name);
        return status.StateMachines.Any(m => m.Name == map) && status.StateMachines.All(m => m.Name != name) ? map : name;
    }

    private static Command CreateSkip()
    {
        var index = new Argument<long>("INDEX") { Description = "The command's log index, which the problem names." };
        var command = Create("skip", "Mark a command that no member can apply as failed.", async (admin, name, parsed, stop) =>
        {
            await admin.SkipAsync(name, parsed.GetValue(index), stop);
            return $"The command at log index {parsed.GetValue(index)} of '{name}' counts as failed.";
        });
        command.Add(index);
        return command;
    }

    private static Command CreateRetire()
    {
        var force = new Option<bool>("--force") { Description = "Confirm that the data is deleted." };
        var command = Create("retire",
            "Permanently delete the data of a state machine or a Paxos map.", async (admin, name, parsed, stop) =>
        {
            if (!parsed.GetValue(force))
            {
                throw new CliException(
                    $"state-machines retire {name}: This permanently deletes its data on every node. Use --force to "
                        + "confirm.", ExitCodes.Usage);
            }

            await admin.RetireAsync(name, stop);
            return MapCatalog.IsMap(name)
                ? $"'{name}' is retired. The map is empty, and a write creates it again."
                : $"'{name}' is retired. Its name is free when no voter has it registered.";
        });
        command.Add(force);
        return command;
    }

    private static Command CreateRepair()
    {
        var from = new Option<string>("--from")
        {
            Description = "The member whose state is right; the default is one of the majority.",
            HelpName = "NODE",
        };
        var wait = Duration.Option("--wait", "How long to wait until the voters agree.", Duration.Seconds(60), Duration.Seconds(0));
        var command = Create("repair", "Replace the state on the nodes that differ.", async (admin, name, parsed, stop) =>
            await admin.RepairAsync(name, parsed.GetValue(from), parsed.GetValue(wait).Length, stop)
                ? $"The voters agree on the state of '{name}'."
                : throw new CliException($"The repair of '{name}' has started, but the voters do not agree yet. One may be down, or still "
                    + "be fetching the state. See `akka-consensus state-machines`."));
        command.Add(from);
        command.Add(wait);
        return command;
    }

    /// <summary>Creates a command that does something to one state machine, and prints the line that this returns.</summary>
    private static Command Create(string verb, string description,
        Func<StateMachineAdmin, string, ParseResult, CancellationToken, Task<string>> run)
    {
        var name = new Argument<string>("NAME") { Description = "The state machine, or the map." };
        var command = new Command(verb, description) { name };
        var access = AccessOptions.Of(command);
        command.SetAction(parsed => ClusterQuery.AskAsync(access.From(parsed), async (connection, stop) =>
        {
            var meant = Resolve(parsed.GetRequiredValue(name), await connection.Locks.GetStatusAsync(ClusterQuery.Patience, stop));
            try
            {
                Terminal.Out.Line(await run(new StateMachineAdmin(connection.System, ClusterQuery.Patience), meant, parsed, stop));
                return ExitCodes.Success;
            }
            catch (ArgumentException wrong)
            {
                throw new CliException(wrong.Message.Split(" (Parameter", 2)[0], ExitCodes.Usage);
            }
        }));
        return command;
    }
}
