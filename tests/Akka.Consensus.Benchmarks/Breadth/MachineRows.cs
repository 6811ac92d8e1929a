using Akka.Consensus.Benchmarks.StateMachines;
using Akka.Consensus.TestKit;
using Akka.Hosting;

namespace Akka.Consensus.Benchmarks.Breadth;

/// <summary>The rows of a state machine that keeps texts by key, and uses JSON.</summary>
internal sealed class MachineRows(Lazy<Task<ConsensusTestCluster>> cluster)
{
    private const string Usual = "usual";
    private const int FewEntries = 1000;
    private const int ManyEntries = 100_000;
    private const int EntriesOfCommand = 250;

    public IEnumerable<Row> All =>
    [
        new("a command, with n callers", 1, 64, (meter, n) => MeasureAsync(Usual, notes =>
            meter.MeasureEachAsync(i => notes.ApplyAsync(NotesOf(i % 100, count: 1)), n))),
        new("a query, with n callers", 1, 64, (meter, n) => MeasureAsync(Usual, notes =>
            meter.MeasureEachAsync(_ => notes.QueryAsync([]), n))),
        new("one of n entries of a command", 25, EntriesOfCommand, (meter, n) => MeasureAsync(Usual, notes =>
            meter.MeasureAsync(200 * n, () => Meter.RepeatAsync(200, callers: 1, _ => notes.ApplyAsync(NotesOf(0, n)))))),
        new("a command, on a state of n entries", FewEntries, ManyEntries, (meter, n) => MeasureAsync($"of-{n}", async notes =>
        {
            for (var count = await notes.QueryAsync([]); count < n;)
                count = await notes.ApplyAsync(NotesOf(count, EntriesOfCommand));

            // So many that they include the saves of the state.
            await meter.MeasureAsync(50_000, () => Meter.RepeatAsync(50_000, callers: 64, i => notes.ApplyAsync(NotesOf(i % n, 1))));
        })),
    ];

    public static void Configure(AkkaConfigurationBuilder akka)
    {
        foreach (var name in (string[])[Usual, $"of-{FewEntries}", $"of-{ManyEntries}"])
            akka.AddHocon($"akka.consensus.state-machines.{name} = \"{typeof(Notes).AssemblyQualifiedName}\"", HoconAddMode.Prepend);
    }

    private static Note[] NotesOf(int first, int count) => [.. Enumerable.Range(first, count).Select(i => new Note($"{i}", "a text"))];

    private async Task MeasureAsync(string name, Func<StateMachineClient<Note[], int>, Task> measure)
    {
        var nodes = await cluster.Value;
        await measure(ReplicatedStateMachines.Get(nodes[await nodes.LeaderAsync()].System).Get<Note[], int>(name));
    }
}
