using Akka.Actor;
using Akka.Consensus.TestKit;

namespace Akka.Consensus.MultiNode.Tests.Simulated;

/// <summary>Three mistakes of actors that own locks, each with its correction.</summary>
internal static class PlantedActorBugs
{
    private const string Lock = "job";

    private static readonly TimeSpan Rest = TimeSpan.FromMilliseconds(500);

    public static Task IgnoresLostAsync(ConsensusSimulation sim, bool isCorrected) =>
        PrintAsync(sim, print => Props.Create(() => new Printer(print, isCorrected)));

    public static Task AssumesAfterRestartAsync(ConsensusSimulation sim, bool isCorrected) => PrintAsync(sim, print =>
    {
        var memory = new Memory();
        return Props.Create(() => new JammingPrinter(print, memory, isCorrected));
    });

    /// <summary>The database is fenced. So a holder may see its write refused, but only if it has lost the lock.</summary>
    public static async Task ReleasesEarlyAsync(ConsensusSimulation sim, bool isCorrected)
    {
        var (database, highest, refusals) = (sim.Resource("database"), 0L, 0);
        Func<LockBroker.Granted, Task> write = async grant =>
        {
            var isStored = await database.CallAsync($"write {grant.Token}",
                () => (highest = Math.Max(highest, grant.Token.Value)) == grant.Token.Value);
            refusals += isStored || sim.Losses > 0 ? 0 : 1;
        };
        sim.Always("no write is refused while no lock is lost", () => refusals == 0);
        await RunTwoAsync(sim, () => Props.Create(() => new Writer(write, isCorrected)), progress: () => highest);
    }

    private static Task PrintAsync(ConsensusSimulation sim, Func<Action<long>, Props> printer)
    {
        // A pause can always fall between a check and one page.
        var (newest, pages, late) = (0L, 0, new Dictionary<long, int>());
        sim.Always("nobody keeps printing after a later holder has begun", () => late.Values.All(count => count < 3));
        return RunTwoAsync(sim, () => printer(token =>
        {
            sim.Note($"prints with token {token}");
            (newest, pages) = (Math.Max(newest, token), pages + 1);
            late[token] = token < newest ? late.GetValueOrDefault(token) + 1 : 0;
        }), progress: () => pages);
    }

    private static async Task RunTwoAsync(ConsensusSimulation sim, Func<Props> actor, Func<long> progress)
    {
        foreach (var name in (string[])["a", "b"])
            sim.Process(name).Run(process => Task.FromResult(process.System.ActorOf(actor(), "job")));
        await sim.RunWithFaultsAsync(TimeSpan.FromSeconds(40));
        var before = progress();
        await sim.HealAndAwaitAsync("more work", () => progress() > before);
    }

    private abstract class Owner : ReceiveActor, IWithTimers
    {
        protected Owner()
        {
            Receive<LockBroker.Acquire>(Broker.Tell);
            Receive<LockBroker.Failed>(_ => AcquireSoon());
        }

        public ITimerScheduler Timers { get; set; } = null!;

        protected static IActorRef Broker => ReplicatedLocks.Get(Context.System).Broker;

        protected override void PreStart() => AcquireSoon();

        protected void AcquireSoon() => Timers.StartSingleTimer("next", new LockBroker.Acquire(Lock), Rest);

        protected void StartPrinting(long token) => Timers.StartPeriodicTimer("print", token, Rest);
    }

    private sealed class Printer : Owner
    {
        public Printer(Action<long> print, bool isCorrected)
        {
            Receive<LockBroker.Granted>(granted => StartPrinting(granted.Token.Value));
            Receive(print);
            Receive<LockBroker.Lost>(_ =>
            {
                if (isCorrected)
                    Timers.Cancel("print");
                AcquireSoon();
            });
        }
    }

    private sealed class Memory
    {
        public long? Token { get; set; }
    }

    /// <summary>Lets its supervisor restart it after a loss, and after every tenth page.</summary>
    private sealed class JammingPrinter : Owner
    {
        private readonly long? _assumed;
        private int _pages;

        public JammingPrinter(Action<long> print, Memory memory, bool isCorrected)
        {
            _assumed = isCorrected ? null : memory.Token;
            Receive<LockBroker.Granted>(granted => StartPrinting((memory.Token = granted.Token.Value).Value));
            Receive<long>(token => print(++_pages < 10 ? token : throw new IOException("The paper is jammed.")));
            Receive<LockBroker.Lost>(void (_) => throw new InvalidOperationException("The lock is lost."));
        }

        protected override void PreStart()
        {
            if (_assumed is { } token)
                StartPrinting(token);
            else
                AcquireSoon();
        }
    }

    private sealed class Writer : Owner
    {
        public Writer(Func<LockBroker.Granted, Task> write, bool isCorrected)
        {
            Receive<LockBroker.Granted>(granted =>
            {
                write(granted).PipeTo(Self, success: () => Done.Instance);
                if (!isCorrected)
                    Broker.Tell(new LockBroker.Release(Lock));
            });
            Receive<Done>(_ =>
            {
                Broker.Tell(new LockBroker.Release(Lock));
                AcquireSoon();
            });
        }
    }
}
