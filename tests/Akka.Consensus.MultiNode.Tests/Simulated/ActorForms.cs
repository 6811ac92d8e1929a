using Akka.Actor;
using Akka.Actor.Dsl;
using Akka.Consensus.Fencing;
using Akka.Consensus.TestKit;
using Akka.DependencyInjection;
using Akka.Pattern;
using Microsoft.Extensions.DependencyInjection;

namespace Akka.Consensus.MultiNode.Tests.Simulated;

/// <summary>The features of local actors.</summary>
internal static class ActorForms
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    public static Dictionary<string, Form> All { get; } = new()
    {
        ["Ask"] = new("ping AskTimeoutException AskTimeoutException True", async (p, note) =>
        {
            var echo = p.System.ActorOf(Props.Create<Echo>().WithDispatcher("own-thread"));
            note(await echo.Ask<string>("ping", Second / 100));
            foreach (var timeout in (TimeSpan[])[Second / 1000, 10 * Second])
                note((await Xunit.Record.ExceptionAsync(() => echo.Ask(0, timeout))).GetType().Name);
            note(await echo.GracefulStop(Second));
        }),
        ["Ask the broker"] = new("Failed", async (p, note) =>
            note((await p.Locks.Broker.Ask(new LockBroker.Acquire("x"), Second)).GetType().Name)),
        ["PipeTo and stashing"] = Started("7 early", (p, note) => Props.Create(() => new Loader(p, note))),
        ["resolver.Props"] = Started("x", (p, note) => DependencyResolver.For(p.System).Props<Injected>(note)),
        ["resolver.Props in a host"] = new("x", async (p, note) =>
        {
            var resolver = DependencyResolver.For(p.System);
            p.RunHost(services => services.AddSingleton(note));
            await Task.Delay(Second, p.Time);
            p.System.ActorOf(resolver.Props<Injected>());
        }),
        ["timers"] = Started("tick tick tick idle", (_, note) => Props.Create(() => new Ticker(note))),
        ["ReceiveAsync"] = Act("0 0 1 1", (p, note, act) =>
        {
            act.OnPreStart = context => Array.ForEach([0, 1], i => context.Self.Tell(i));
            act.ReceiveAsync<int>(async (i, _) =>
            {
                note(i);
                await using var held = await ReplicatedLocks.Get(p.System).Get("x").AcquireAsync();
                await Task.Run(() => Task.Delay(Second, p.Time));
                note(Akka.Actor.Internal.InternalCurrentActorCellKeeper.Current is null ? "outside" : i);
            });
        }),
        ["DeathWatch"] = Act(@"(child-\d ){8}stopped", (_, note, act) =>
        {
            act.OnPreStart = context => context.Watch(context.ActorOf((parent, own) =>
            {
                for (var i = 0; i < 8; i++)
                    own.ActorOf(child => child.OnPostStop = stopped => note(stopped.Self.Path.Name), $"child-{i}");
                parent.OnPreStart = started => started.Stop(started.Self);
            }));
            act.Receive<Terminated>((_, _) => note("stopped"));
        }),
        ["rare failures"] = Supervised("start start start start", every: 4 * Second),
        ["frequent failures"] = Supervised("start start", every: Second),
        ["back-off"] = Started("start start start", (_, note) => BackoffSupervisor.Props(
            Backoff.OnFailure(Props.Create(() => new Failing(note, Second)), "child", 4 * Second, 4 * Second, 0.2, -1))),
        ["LockBroker"] = Act("Granted", (p, note, act) =>
        {
            // The other process gets the lock only because this actor stops.
            act.OnPreStart = _ => p.Locks.Broker.Tell(new LockBroker.Acquire("x"));
            act.Receive<LockBroker.Granted>((granted, context) =>
            {
                note(granted.GetType().Name);
                context.Stop(context.Self);
            });
        }),
        ["FencedReceiver"] = new("String StaleToken", async (p, note) =>
        {
            var receiver = p.System.ActorOf(FencedReceiver.Props(Props.Create<Echo>()));
            var former = await p.Locks.Get("x").AcquireAsync();
            await former.ReleaseAsync();
            await using var held = await p.Locks.Get("x").AcquireAsync();
            note((await receiver.Ask(new Fenced(held.Token, "write"))).GetType().Name);
            note((await receiver.Ask(new Fenced(former.Token, "write"))).GetType().Name);
        }),
    };

    private static Form Started(string expected, Func<SimulatedProcess, Action<object>, Props> props) =>
        new(expected, (p, note) => Task.FromResult(p.System.ActorOf(props(p, note))));

    private static Form Act(string expected, Action<SimulatedProcess, Action<object>, IActorDsl> define) =>
        new(expected, (p, note) => Task.FromResult(p.System.ActorOf(act => define(p, note, act))));

    private static Form Supervised(string expected, TimeSpan every) => Act(expected, (_, note, act) =>
    {
        act.Strategy = new OneForOneStrategy(1, 3 * Second, _ => Directive.Restart);
        act.OnPreStart = context => context.ActorOf(Props.Create(() => new Failing(note, every)));
    });

    private sealed class Echo : ReceiveActor
    {
        public Echo() => Receive<string>(text => Sender.Tell(text));
    }

    private sealed class Injected : ReceiveActor
    {
        public Injected(IReplicatedLocks locks, Action<object> note) => note(locks.Get("x").Name);
    }

    private sealed class Loader(SimulatedProcess process, Action<object> note) : UntypedActor, IWithStash
    {
        public IStash Stash { get; set; } = null!;

        protected override void PreStart()
        {
            Self.Tell("early");
            Task.Delay(Second, process.Time).PipeTo(Self, success: () => 7);
        }

        protected override void OnReceive(object message)
        {
            if (message is not int)
            {
                Stash.Stash();
                return;
            }

            note(message);
            Become(new UntypedReceive(note));
            Stash.UnstashAll();
        }
    }

    private sealed class Ticker(Action<object> note) : UntypedActor, IWithTimers
    {
        private int _ticks;

        public ITimerScheduler Timers { get; set; } = null!;

        protected override void PreStart() => Timers.StartPeriodicTimer("tick", "tick", Second);

        protected override void OnReceive(object message)
        {
            note(message as string ?? "idle");
            SetReceiveTimeout(message is string ? 2 * Second : null);
            if (++_ticks == 3)
                Timers.CancelAll();
        }
    }

    private sealed class Failing(Action<object> note, TimeSpan after) : UntypedActor, IWithTimers
    {
        public ITimerScheduler Timers { get; set; } = null!;

        protected override void PreStart()
        {
            note("start");
            Timers.StartSingleTimer("fail", "fail", after);
        }

        protected override void OnReceive(object message) => throw new IOException();
    }
}
