namespace Akka.Consensus.TestKit.Virtual;

/// <summary>Runs a test under its seeds, and turns the first failure into a small one that can be replayed.</summary>
internal sealed class Explorer(SimulationOptions options, Func<ConsensusSimulation, Task> test)
{
    private const int MostShrinkRuns = 60;

    // A full collection can take longer than a run.
    private const int RunsPerCollection = 16;

    private readonly SimulatedSettings _settings = SimulatedSettings.Of(options);
    private readonly SimulationThread _thread = new();
    private readonly CodeUnderTest _code = new();

    /// <summary>Runs the test once, with exact clocks.</summary>
    public void RunOnce() => RunAndCheckClocks(() =>
    {
        var run = Play(Script.Parse(options.Replay ?? "1"), drifts: false);
        if (run.Failure is not null)
            throw Report(run, "");
        RequireGoals(run.Goals, "in this run");
    });

    public void Explore() => RunAndCheckClocks(() =>
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(options.Seeds, 1);
        if (options.Replay is { } replay)
        {
            if (Play(Script.Parse(replay)) is { Failure: not null } again)
                throw Report(again, $" in the replay of {replay}");
            return;
        }

        var goals = new Dictionary<string, bool>();
        var open = new List<Verdict>();
        for (var seed = 1; seed <= options.Seeds; seed++)
        {
            open.Add(PlayOnly(new Script(seed), drifts: true));
            var isUrgent = seed == 1 || seed == options.Seeds || open[^1].Failure is not null;
            if (!isUrgent && open.Count < RunsPerCollection && open[0].HasSuspects)
                continue;
            Verdict.Conclude(open);
            foreach (var run in open)
            {
                if (seed == 1 || run.Failure is not null)
                    RequireReplayable(run);
                if (run.Failure is not null)
                    throw Shrunk(run, run.Injected);
                foreach (var (name, isMet) in run.Goals)
                    goals[name] = goals.GetValueOrDefault(name) || isMet;
            }

            open.Clear();
        }

        RequireGoals(goals, $"in {options.Seeds} seeds");
    });

    private static void RequireGoals(Dictionary<string, bool> goals, string where)
    {
        if (goals.Where(goal => !goal.Value).Select(goal => goal.Key).FirstOrDefault() is { } missed)
            throw new SimulationFailedException($"'{missed}' never happened {where}, so the test does not cover what it should.", "", "");
    }

    private static SimulationFailedException Report(Verdict run, string where, string advice = "")
    {
        var (failure, timeline) = (run.Failure!, run.Timeline.ToString());
        var cause = failure.Cause is { } thrown ? $": {thrown.Message}" : $". {failure.Advice}".TrimEnd();
        return new SimulationFailedException($"{failure.Kind}{where}{cause}\n\n{timeline}{advice}", timeline, $"{run.Script}",
            failure.Cause);
    }

    private Verdict Play(Script script, bool drifts = true)
    {
        var played = PlayOnly(script, drifts);
        Verdict.Conclude([played]);
        return played;
    }

    private Verdict PlayOnly(Script script, bool drifts)
    {
        var run = new SimulationRun(_settings, _thread, script, drifts) { Code = _code };
        var nemesis = new Nemesis(run, options.Faults);
        run.Play(() => test(new ConsensusSimulation(run, nemesis)));
        return new Verdict(run, nemesis.Injected);
    }

    private void RequireReplayable(Verdict first)
    {
        var second = Play(first.Script);
        if (first.Timeline.FindDifference(second.Timeline) is not { } difference)
            return;
        var advice = _code.FindStreamOperator() is { } stage
            ? $"Akka.Streams' {stage} reads the real clock, which cannot be replaced. Pace the stream with Source.Tick, or test it on "
                + nameof(ConsensusTestCluster)
            : "Create all state within the test, and take time and random numbers from the simulation, not from DateTime, Guid or "
                + "Random.Shared";
        throw new NotReplayableException($"two runs of seed {first.Script} differ.\n{difference}\n{advice}");
    }

    /// <summary>A test that passes proves nothing about code that waits for the real clock.</summary>
    private void RunAndCheckClocks(Action runs)
    {
        const string Advice = "The real clock hardly moves during a simulation. Use the process's Time";
        _code.Add(test);
        foreach (var create in options.StateMachines.Values)
            _code.Add(create);

        List<string> reads;
        try
        {
            _thread.Run(runs);
        }
        finally
        {
            // Only the runs show which programs the test starts. A read may also explain why the test has failed.
            reads = options.AllowRealClock ? [] : _code.FindClockReads();
            var write = options.Output ?? TestOutput.WriteLine;
            foreach (var read in reads)
                write($"Warning: {read}. {Advice}, or set {nameof(SimulationOptions)}.{nameof(SimulationOptions.AllowRealClock)}.");
        }

        if (options.FailOnRealClock && reads.Count > 0)
            throw new NotReplayableException($"{string.Join(".\n", reads)}.\n{Advice}");
    }

    /// <summary>Leaves out ever smaller groups of faults, as long as the test fails in the same way.</summary>
    private SimulationFailedException Shrunk(Verdict failed, List<int> faults)
    {
        var (drawn, runs) = (faults.Count, 0);
        for (var size = faults.Count; size > 0; size /= 2)
        {
            for (var start = 0; start < faults.Count && runs++ < MostShrinkRuns;)
            {
                var run = Play(failed.Script with { Kept = [.. faults.Take(start), .. faults.Skip(start + size)] });
                if (run.Failure?.Kind == failed.Failure!.Kind)
                    (failed, faults) = (run, run.Injected);
                else
                    start += size;
            }
        }

        return Report(failed, $" in seed {failed.Script.Seed}, with {faults.Count} of its {drawn} faults",
            $"\nTo run it again, set {nameof(SimulationOptions)}.{nameof(SimulationOptions.Replay)} = \"{failed.Script}\".");
    }
}
