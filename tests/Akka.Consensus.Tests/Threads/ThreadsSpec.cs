using Akka.Actor;
using Akka.Consensus.Threads;
using Xunit;

namespace Akka.Consensus.Tests.Threads;

/// <summary>Threads that do not depend on the .NET thread pool.</summary>
public sealed class ThreadsSpec
{
    [Fact(DisplayName = "Worker threads should run all work items on at most the given number of threads, none from the pool")]
    public void Worker_threads_should_do_all_that_they_are_given()
    {
        const int Works = 10_000;
        var (threads, left) = (new HashSet<int>(), Works);
        using var done = new ManualResetEventSlim();
        var isOfPool = false;
        var workers = new WorkerThreads<object>("workers", 3, _ =>
        {
            lock (threads)
                threads.Add(Environment.CurrentManagedThreadId);
            isOfPool |= Thread.CurrentThread.IsThreadPoolThread;
            if (Interlocked.Decrement(ref left) == 0)
                done.Set();
        });

        for (var i = 0; i < Works; i++)
            workers.Add(new object());

        Assert.True(done.Wait(Patience));
        Assert.InRange(threads.Count, 1, 3);
        Assert.False(isOfPool);
        workers.Stop();
    }

    [Fact(DisplayName = "A timer thread should release cancelled actions long before they are due")]
    public void Cancelled_actions_should_not_pile_up()
    {
        var (timers, isOver) = (new TimerThread("timers", _ => { }), false);

        for (var i = 0; i < 100_000; i++)
            timers.Set(TimeSpan.FromDays(1), () => { }, isCancelled: () => !isOver);
        isOver = true;

        Assert.InRange(timers.Stop().Count, 1, 2000);
    }

    [Fact(DisplayName = "An action with the longest interval should not delay the others")]
    public void The_longest_interval_should_not_stop_the_timers()
    {
        using var done = new ManualResetEventSlim();
        var timers = new TimerThread("timers", _ => { });

        timers.Set(TimeSpan.Zero, () => timers.Set(TimeSpan.Zero, done.Set), interval: TimeSpan.MaxValue);

        Assert.True(done.Wait(Patience));
        timers.Stop();
    }

    [Fact(DisplayName = "Queued work should run when a thread becomes free, and new work should wake an idle thread")]
    public void What_waits_should_be_done_when_a_thread_becomes_free()
    {
        using var gate = new ManualResetEventSlim();
        using var done = new CountdownEvent(2);
        var workers = new WorkerThreads<Action>("workers", 1, work => work());

        workers.Add(gate.Wait);
        workers.Add(() => done.Signal());
        Assert.Equal(2, done.CurrentCount);
        gate.Set();
        workers.Add(() => done.Signal());

        Assert.True(done.Wait(Patience));
        workers.Stop();
    }

    [Fact(DisplayName = "A timer thread should run actions in due order, and continue after one throws")]
    public void An_alarm_should_do_things_in_the_order_in_which_they_are_due()
    {
        var done = new List<int>();
        using var all = new ManualResetEventSlim();
        Exception? failure = null;
        var alarm = new TimerThread("alarm", e => failure = e);

        alarm.Set(TimeSpan.MaxValue, () => done.Add(9));
        alarm.Set(TimeSpan.Zero, () =>
        {
            // Set on the timer's own thread and relative to one instant, so that a stall between two calls does not change their order.
            var start = TimerThread.Now;
            TimeSpan At(int milliseconds) => start + TimeSpan.FromMilliseconds(milliseconds) - TimerThread.Now;
            alarm.Set(At(80), () =>
            {
                done.Add(2);
                all.Set();
            });
            alarm.Set(At(40), () => throw new InvalidOperationException("of a callback"));
            alarm.Set(At(0), () => done.Add(1));
            alarm.Set(At(1), () => done.Add(0), isCancelled: () => true);
        });

        Assert.True(all.Wait(Patience));
        Assert.Equal([1, 2], done);
        Assert.Equal("of a callback", failure?.Message);
        Assert.Single(alarm.Stop());
        Assert.False(alarm.Set(TimeSpan.Zero, () => { }));
    }

    [Theory]
    [InlineData(0, 500)]
    [InlineData(3, 497)]
    [InlineData(199, 301)]
    [InlineData(200, 550)]
    [InlineData(249, 501)]
    public void Regular_work_should_get_on_the_beat_of_the_process(int afterBeat, int delay) => Assert.Equal(
        TimeSpan.FromMilliseconds(delay), Beat.Until(TimeSpan.FromMilliseconds(500), TimeSpan.FromMilliseconds(7_000 + afterBeat)));

    [Theory]
    [InlineData("/user/consensus", false)]
    [InlineData("/system/sharding/orders/1/42", false)]
    [InlineData("/system/cluster/core/daemon", true)]
    [InlineData("/system/consensus-client", true)]
    public void Only_timers_of_the_library_and_the_cluster_should_move_onto_the_beat(string path, bool moves) =>
        Assert.Equal(moves, Beat.Suits(ActorPath.Parse("akka://shop" + path)));

    [Fact(DisplayName = "A repeating timer of the application should not overtake a single one that was set earlier with the same delay")]
    public void A_repeating_timer_should_not_fire_early()
    {
        var interval = TimeSpan.FromMilliseconds(250);
        var order = new System.Collections.Concurrent.ConcurrentQueue<string>();
        using var done = new ManualResetEventSlim();
        using var thread = new ThreadScheduler(Akka.Configuration.Config.Empty, Akka.Event.NoLogger.Instance);
        var scheduler = (IScheduler)thread;
        using var cancel = new Cancelable(scheduler);

        scheduler.Advanced.ScheduleRepeatedly(TimeSpan.Zero, interval, () =>
        {
            order.Enqueue("repeated");
            if (order.Count < 7)
                scheduler.Advanced.ScheduleOnce(interval, () => order.Enqueue("single"));
            else
                done.Set();
        }, cancel);

        Assert.True(done.Wait(Patience));
        cancel.Cancel();
        Assert.Equal(["repeated", "single", "repeated", "single", "repeated", "single", "repeated"], order.Take(7));
    }

    [Fact(DisplayName = "A system with dedicated threads should run one-off and repeated actions off the pool, but no cancelled ones")]
    public async Task A_system_should_schedule_with_threads_of_its_own()
    {
        var system = ActorSystem.Create("threads", Consensus.ThreadsConfig());
        Assert.IsType<ThreadScheduler>(system.Scheduler);
        using var repeated = new CountdownEvent(3);
        var once = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var cancel = new Cancelable(system.Scheduler);
        var isDoneAllTheSame = false;

        system.Scheduler.Advanced.ScheduleRepeatedly(TimeSpan.Zero, TimeSpan.FromMilliseconds(1), () =>
        {
            if (!repeated.IsSet)
                repeated.Signal();
        }, cancel);
        system.Scheduler.Advanced.ScheduleOnce(TimeSpan.FromMilliseconds(1), () => once.SetResult(Thread.CurrentThread.IsThreadPoolThread));
        using var never = new Cancelable(system.Scheduler);
        never.Cancel();
        system.Scheduler.Advanced.ScheduleOnce(TimeSpan.Zero, () => isDoneAllTheSame = true, never);

        Assert.False(await once.Task.WaitAsync(Patience));
        Assert.True(repeated.Wait(Patience));
        Assert.False(isDoneAllTheSame);
        cancel.Cancel();
        await system.Terminate().WaitAsync(Patience);
        Assert.Throws<SchedulerException>(() => system.Scheduler.Advanced.ScheduleOnce(TimeSpan.Zero, () => { }));
    }
}
