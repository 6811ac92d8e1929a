using System.Collections.Immutable;
using System.Text;
using CsCheck;
using Xunit;

namespace Akka.Consensus.Tests.StateMachines;

/// <summary>State machines whose function changes the state in place.</summary>
public sealed class MutableStateSpec
{
    private const int Throws = -1;
    private const int AnswersTooMuch = -2;
    private const int AnswersNaN = -3;

    [Fact]
    public void Only_the_commands_that_succeed_should_change_the_state() =>
        Gen.Select(Gen.Int[AnswersNaN, 12], Gen.Int[0, 9]).Array[0, 60].SampleSeeded(calls =>
        {
            List<int> expected = [.. new int[2000]];
            var journal = new Journal([.. expected]);
            IReplicatedStateMachine machine = journal;
            foreach (var (number, kind) in calls)
            {
                journal.VersionInEffect += kind == 0 ? 1 : 0;
                var isQuery = kind is 1 or 2;

                var failure = Record.Exception(() => isQuery ? machine.Query(Bytes(number)) : machine.Apply(Bytes(number)));

                Assert.Equal(number < 0 && !(isQuery && number == AnswersNaN), failure is not null);
                if (number >= 0 && !isQuery)
                    expected.Add(number * journal.VersionInEffect);
            }

            Assert.Equal($"[{string.Join(',', expected)}]", Saved(machine));
        });

    [Fact]
    public void Instances_should_not_share_their_initial_state()
    {
        List<int> initial = [];
        IReplicatedStateMachine first = new Journal(initial), second = new Journal(initial);

        first.Apply(Bytes(1));

        Assert.Equal(("[1]", "[]"), (Saved(first), Saved(second)));
    }

    [Fact]
    public void Commands_should_not_copy_a_large_state_each_time()
    {
        IReplicatedStateMachine machine = new Journal([.. new int[250_000]]);

        Assert.InRange(Allocated(() => machine.Apply(Bytes(1)), times: 5000), 0, 40_000_000);
    }

    [Fact]
    public void The_commands_that_run_again_should_be_bounded_by_the_size_of_the_state()
    {
        var journal = new Journal([]);
        IReplicatedStateMachine machine = journal;
        for (var i = 0; i < 5000; i++)
            machine.Apply(Bytes(1));

        Assert.Throws<ArithmeticException>(() => machine.Apply(Bytes(Throws)));

        Assert.InRange(journal.Calls, 5001, 5100);
    }

    [Fact]
    public void An_immutable_state_should_not_be_copied()
    {
        IReplicatedStateMachine machine = new Counting([.. new int[250_000]]);

        Assert.InRange(Allocated(() => machine.Query(Bytes(1)), times: 100), 0, 1_000_000);
    }

    private static byte[] Bytes(int number) => Encoding.UTF8.GetBytes($"{number}");

    private static string Saved(IReplicatedStateMachine machine) => Encoding.UTF8.GetString(machine.Save().Span);

    private static long Allocated(Action call, int times)
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        for (var i = 0; i < times; i++)
            call();
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }

    private sealed class Counting(ImmutableArray<int> initial) : ReplicatedStateMachine<ImmutableArray<int>, int, int>(initial)
    {
        protected override (ImmutableArray<int>, int) Apply(ImmutableArray<int> state, int command) => (state, state.Length);
    }

    private sealed class Journal(List<int> initial) : ReplicatedStateMachine<List<int>, int, double[]>(initial), IVersionedStateMachine
    {
        public int Version => 100;

        public int VersionInEffect { get; set; } = 1;

        public int Calls { get; private set; }

        protected override (List<int>, double[]) Apply(List<int> state, int command)
        {
            Calls++;
            state.Add(command * VersionInEffect);
            return (state, command switch
            {
                Throws => throw new ArithmeticException(),
                AnswersTooMuch => new double[20_000],
                AnswersNaN => [double.NaN],
                _ => [],
            });
        }
    }
}
