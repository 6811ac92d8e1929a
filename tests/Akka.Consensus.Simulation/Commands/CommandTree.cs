using System.CommandLine;
using System.CommandLine.Invocation;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Simulation.Downing;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Log.Hostile;
using Akka.Consensus.Simulation.Log.Runs;
using Akka.Consensus.Simulation.Members;
using Akka.Consensus.Simulation.Registers;
using Akka.Consensus.Simulation.Seats;
using Akka.Consensus.Simulation.Seats.Joint;
using Akka.Consensus.Simulation.Together;
using Akka.Consensus.Simulation.Transactions;
using Akka.Consensus.Simulation.Transactions.Requests;

namespace Akka.Consensus.Simulation.Commands;

/// <summary>
/// The command line. The exit code is 1 if a check fails, 64 if the command line is wrong, and 130 if the work was interrupted.
/// </summary>
internal static class CommandTree
{
    /// <summary>Executes a command line.</summary>
    public static int Run(string[] args, TextWriter output, TextWriter error)
    {
        var parsed = Build(output).Parse(args, new ParserConfiguration { ResponseFileTokenReplacer = null });
        if (parsed.Action is not ParseErrorAction)
            return parsed.Invoke(new InvocationConfiguration { Output = output, Error = error });
        var wrong = parsed.UnmatchedTokens is [var unknown, ..] ? $"Unknown command or option '{unknown}'." : parsed.Errors[0].Message;
        error.WriteLine($"{string.Join(' ', wrong.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries))} See --help.");
        return ExitCodes.WrongUsage;
    }

    public static RootCommand Build(TextWriter output)
    {
        var log = new SubjectCommands(new LogSubject(), output);
        var root = new RootCommand("Runs whole clusters of Akka.Consensus cores in virtual time, and checks them at every step")
        {
            log.Run("run", "Runs many seeds; fails on a violation, if a probe is never hit, or if there are too few faults"),
        };
        foreach (var command in log.Others())
            root.Add(command);
        root.Add(CheckCommand.Create());
        root.Add(FuzzCommand.Create(output));
        root.Add(ExploreCommand.Create());
        List<Subject> subjects = [log.Subject];
        AddCampaign(new SubjectCommands(new RegistersSubject(), output),
            "Runs single-decree Paxos, many registers at once, in many seeds; fails on a violation");
        AddCampaign(Transactions(output), "Runs atomic commit in many seeds; fails on a violation");
        AddCampaign(new SubjectCommands(new RequestsSubject(), output),
            "Runs transactions that wait, return results and are repeated, in many seeds; fails on a violation");
        AddCampaign(new SubjectCommands(new HostileSubject(), output),
            "Runs the log beside malicious clients, in many seeds; fails if a voter stops, or an honest client loses anything");
        AddCampaign(new SubjectCommands(new TogetherSubject(), output),
            "Runs the log, registers and transactions on the same nodes, in many seeds; fails on a violation");
        AddCampaign(new SubjectCommands(new MembersSubject(), output),
            "Changes the members under load, and restores lost groups, in many seeds; fails on a violation");
        AddCampaign(new SubjectCommands(new DowningSubject(), output),
            "Runs the downing rule of an Akka cluster under crashes and dead links, in many seeds; fails on a violation");
        AddCampaign(new SubjectCommands(new SeatsSubject(), output),
            "Takes and holds seats in a faulty database, without Paxos, in many seeds; fails on a violation");
        AddCampaign(new SubjectCommands(new JointSeatsSubject(), output),
            "Runs Paxos on seats in a faulty database, with locks, registers and transactions, in many seeds; fails on a violation");
        root.Add(OraclesCommand.Create(subjects, output));
        return root;

        void AddCampaign(SubjectCommands commands, string description)
        {
            root.Add(commands.All(description));
            subjects.Add(commands.Subject);
        }
    }

    private static SubjectCommands Transactions(TextWriter output)
    {
        var protocol = new Option<CommitProtocol?>("--protocol")
        {
            Description = $"One of {string.Join(", ", Enum.GetNames<CommitProtocol>())}; each seed draws one if none is given.",
        };
        return new SubjectCommands(new TransactionsSubject(), output, [protocol],
            parsed => new TransactionsSubject(parsed.GetValue(protocol)));
    }
}
