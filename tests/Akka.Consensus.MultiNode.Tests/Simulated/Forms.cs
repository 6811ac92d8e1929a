using Akka.Consensus.TestKit;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Simulated;

/// <summary>Runs a form of application code in two processes of a simulation, and records when each of its notes is made.</summary>
internal static class Forms
{
    /// <summary>The command of this assembly that prints <see cref="TraceAll"/>.</summary>
    public const string Command = "trace-forms";

    public static IReadOnlyDictionary<string, Form> All { get; } = AsyncForms.All.Concat(ActorForms.All).ToDictionary();

    public static string TraceAll() => string.Concat(All.Keys.Select(name => $"{name}\n{Trace(name, seed: 1)}\n"));

    public static string Trace(string name, int seed)
    {
        var (form, notes) = (All[name], new List<(long At, string Who, string What)>());
        var options = new SimulationOptions { Replay = $"{seed}", Hocon = "own-thread.type = PinnedDispatcher" };
        ConsensusSimulation.Run(options, async sim =>
        {
            foreach (var who in (string[])["a", "b"])
                sim.Process(who).Run(process => form.Run(process, what => notes.Add((sim.Time.GetTimestamp(), who, $"{what}"))));
            await sim.AdvanceAsync(TimeSpan.FromSeconds(15));
            await Task.WhenAll(sim.Process("a").StopAsync(), sim.Process("b").StopAsync());
        });
        Assert.All((string[])["a", "b"], who =>
            Assert.Matches($"^{form.Expected}$", string.Join(' ', notes.Where(note => note.Who == who).Select(note => note.What))));
        return string.Join('\n', notes);
    }
}

/// <param name="Expected">A pattern for the notes of one process.</param>
/// <param name="Run">The code. It gets its process, and an action that makes a note.</param>
internal sealed record Form(string Expected, Func<SimulatedProcess, Action<object>, Task> Run);
