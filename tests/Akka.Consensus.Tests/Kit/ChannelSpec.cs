using System.Threading.Channels;
using Akka.Consensus.TestKit;
using Xunit;

namespace Akka.Consensus.Tests.Kit;

/// <summary>A channel queues its readers to the thread pool's global queue. They stay under the control of the simulation.</summary>
public sealed class ChannelSpec
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private static readonly Dictionary<string, Reader> Readers = new()
    {
        ["ReadAsync"] = async (channel, take, hasContext, stop) =>
        {
            while (true)
                take(await channel.ReadAsync(stop).ConfigureAwait(hasContext));
        },
        ["AsTask"] = async (channel, take, hasContext, stop) =>
        {
            while (true)
                take(await channel.ReadAsync(stop).AsTask().ConfigureAwait(hasContext));
        },
        ["WaitToReadAsync"] = async (channel, take, hasContext, stop) =>
        {
            while (await channel.WaitToReadAsync(stop).ConfigureAwait(hasContext))
            {
                while (channel.TryRead(out var item))
                    take(item);
            }
        },
        ["ReadAllAsync"] = async (channel, take, hasContext, stop) =>
        {
            await foreach (var item in channel.ReadAllAsync(stop).ConfigureAwait(hasContext))
                take(item);
        },
    };

    private delegate Task Reader(ChannelReader<int> channel, Action<int> take, bool hasContext, CancellationToken stop);

    public static TheoryData<string> Forms { get; } = [.. Readers.Keys];

    private static IEnumerable<(Channel<int> Channel, bool HasContext, bool Cancels)> Variants =>
        from create in (Func<Channel<int>>[])
        [
            Channel.CreateUnbounded<int>, () => Channel.CreateBounded<int>(1), () => Channel.CreateBounded<int>(0),
        ]
        from hasContext in (bool[])[true, false]
        from cancels in (bool[])[true, false]
        select (create(), hasContext, cancels);

    [Theory]
    [MemberData(nameof(Forms))]
    public void A_pause_should_delay_a_reader_and_a_crash_should_end_it(string form) => ConsensusSimulation.Run(new(), async sim =>
    {
        var (reader, variants, taken) = (sim.Process("reader"), Variants.ToList(), new List<int>());
        reader.Run(process => Task.WhenAll(variants.Select(variant =>
            Readers[form](variant.Channel, taken.Add, variant.HasContext, variant.Cancels ? process.Stopping : default))));
        await sim.AdvanceAsync(Second);

        reader.Pause();
        await WriteAsync(1);
        Assert.Empty(taken);
        reader.Resume();
        await sim.AdvanceAsync(Second);
        Assert.Equal(variants.Count, taken.Count);
        reader.Crash();
        await WriteAsync(2);
        Assert.DoesNotContain(2, taken);

        Task WriteAsync(int item)
        {
            sim.Process("writer").Run(_ => Task.WhenAll(variants.Select(variant => variant.Channel.Writer.WriteAsync(item).AsTask())));
            return sim.AdvanceAsync(Second);
        }
    });

    [Theory]
    [MemberData(nameof(Forms))]
    public void A_reader_should_get_an_item_whose_writer_then_crashes(string form) => ConsensusSimulation.Run(new(), async sim =>
    {
        var (channel, writer, taken) = (Channel.CreateUnbounded<int>(), sim.Process("writer"), 0);
        sim.Process("reader").Run(process => Readers[form](channel, item => taken = item, hasContext: false, process.Stopping));
        await sim.AdvanceAsync(Second);

        writer.Run(async _ =>
        {
            await channel.Writer.WriteAsync(1);
            writer.Crash();
        });

        await sim.UntilAsync("the item is taken", () => taken == 1);
    });

    [Fact]
    public void A_long_step_should_not_keep_the_thread_pool_from_other_work() => ConsensusSimulation.Run(new(), async sim =>
    {
        var channel = Channel.CreateUnbounded<int>();
        var read = channel.Reader.ReadAsync().AsTask();
        using var done = new ManualResetEventSlim();
        var other = new Thread(() => ThreadPool.UnsafeQueueUserWorkItem(_ => done.Set(), state: null));

        await channel.Writer.WriteAsync(1);
        other.UnsafeStart();
        while (!done.IsSet)
            Thread.Yield();

        Assert.Equal(1, await read);
    });

    [Fact]
    public async Task A_seed_should_decide_the_order_of_readers_beside_other_simulations_and_busy_workers()
    {
        var expected = Trace(seed: 1);
        var traces = Task.WhenAll(((int[])[1, 1, 2]).Select(seed => Task.Run(() => Trace(seed))));
        var busy = Task.WhenAll(Enumerable.Range(0, 2).Select(_ => Task.Run(async () =>
        {
            while (!traces.IsCompleted)
            {
                Thread.SpinWait(1000);
                await Task.Yield();
            }
        })));

        Assert.Equal([true, true, false], (await traces).Select(trace => trace == expected));
        await busy;
    }

    /// <summary>Each variant of a channel has a reader of each form in each of two processes, and a writer in a third.</summary>
    private static string Trace(int seed)
    {
        const int Items = 25;
        var taken = new List<(long At, string Who, string Form, int Item)>();
        ConsensusSimulation.Run(new() { Replay = $"{seed}" }, async sim =>
        {
            var variants = Variants.ToList();
            foreach (var who in (string[])["a", "b"])
            {
                sim.Process(who).Run(process => Task.WhenAll(
                    from variant in variants
                    from reader in Readers
                    select reader.Value(variant.Channel, item => Take(who, reader.Key, item),
                        variant.HasContext, variant.Cancels ? process.Stopping : default)));
            }

            sim.Process("writer").Run(process => Task.WhenAll(variants.Select(async variant =>
            {
                for (var item = 0; item < Items; item++)
                {
                    await Task.Delay(Second / 100, process.Time).ConfigureAwait(false);
                    await variant.Channel.Writer.WriteAsync(item).ConfigureAwait(false);
                }
            })));
            await sim.UntilAsync("all items are taken", () => taken.Count == Items * variants.Count);

            void Take(string who, string form, int item)
            {
                // The pool may retire a worker without an event, so the simulation would not learn that its item has ended.
                Assert.False(Thread.CurrentThread.IsThreadPoolThread);
                taken.Add((sim.Time.GetTimestamp(), who, form, item));
            }
        });
        return string.Join('\n', taken);
    }
}
