using System.CommandLine;
using Akka.Consensus.Names;

namespace Akka.Consensus.Cli;

/// <summary><c>schedules</c>, <c>schedules run JOB</c>: the scheduled jobs.</summary>
internal static class SchedulesCommand
{
    public const string Help = """
        Lists each scheduled job that a replica has ever added, with times in UTC. A job is `retrying` while a run waits for its repeat, and
        `unowned` while no replica has it. A run that has failed 10 times is `abandoned`. The replica's log has the exceptions.

        `run` asks the job's replica for one more run, and does not wait for it. The job's schedule stays the same.

        Examples:
          akka-consensus schedules
          akka-consensus schedules run nightly-report

        Exit codes: 0 success; 1 no replica has the job; 75 no quorum: the list is the last state that one node knows.
        """;

    public static Command Create()
    {
        var list = ContentionCommands.Create("schedules", "Show each scheduled job's replica, last result and next time.",
            (inspector, stop) => inspector.ReadAsync(ScheduledJob.ReadAsync, stop), ScheduledJob.Lines);
        var job = new Argument<string>("JOB") { Description = "The job's name." };
        var by = OperatorOption.Create("The operator's name, for the replica's log.");
        var run = new Command("run", "Run a scheduled job now.") { job, by };
        var access = AccessOptions.Of(run);
        run.SetAction(async parsed =>
        {
            var who = OperatorOption.Checked(parsed.GetRequiredValue(by));
            if (!ScheduleName.IsValid(parsed.GetRequiredValue(job)))
                throw new CliException(ScheduleName.Rule, ExitCodes.Usage);
            Terminal.Out.Line(await ClusterQuery.AskAsync(access.From(parsed),
                (locks, stop) => ScheduleMap.RequestRunAsync(locks, parsed.GetRequiredValue(job), who, stop)));
            return ExitCodes.Success;
        });
        list.Add(run);
        return list;
    }
}
