using System.Globalization;

namespace Akka.Consensus.Simulation.Kit;

/// <summary>The steps by which a run or a spec drives a <see cref="World"/>.</summary>
/// <remarks>
/// <code>
/// var world = new World(seed, FaultPlan.Draw(new Prng(seed, RandomStream.Plan)), new Trace(output));
/// var group = new Group(world);
/// group.Observers.Add(new SomeChecker());                                       // the invariants
/// group.Add(world.AddNode("n1"), address, () => new Core(), told);              // the roles
/// var faults = new FaultInjector(world, new FaultModel(world));
/// faults.Start();                                                               // nodes start
/// faults.Begin();                                                               // faults begin
/// world.PassUntil(world.Plan.FaultyTime);                                       // the fault phase
/// faults.Heal();                                                                // some nodes may stay broken
/// world.Liveness.Demand("all is answered within 1 s", Schedule.Second, IsDone); // the liveness conditions
/// world.RunUntilLive();
/// </code>
/// A scripted test uses <see cref="FaultPlan.None"/>. It starts, crashes and pauses nodes itself, cuts links through
/// <see cref="Conditions"/>, and advances time with <c>Pass</c>.
/// </remarks>
internal static class WorldScript
{
    extension(World world)
    {
        /// <summary>All nodes, and all clients whose core is a role.</summary>
        public IEnumerable<Node> All => world.Nodes.Concat(world.Clients.OfType<Node>());

        /// <summary>Adds nodes n1, n2 and so on.</summary>
        public IReadOnlyList<Node> AddNodes(int count) =>
            [.. Enumerable.Range(1, count).Select(i => world.AddNode(string.Create(CultureInfo.InvariantCulture, $"n{i}")))];

        /// <summary>Reports a violation. Does nothing if the rule is not checked.</summary>
        public void Violate(string rule, string what)
        {
            if (world.Oracles.Include(rule))
                throw new ViolationException(rule, what);
        }

        /// <summary>Lets time pass, in microseconds.</summary>
        public void Pass(long time) => world.PassUntil(world.Schedule.Now + time);

        /// <summary>Lets time pass up to a moment.</summary>
        public void PassUntil(long end)
        {
            while (world.Schedule.Step(end))
            {
                // the observers check every step
            }
        }

        /// <summary>Runs until all conditions in <see cref="Liveness"/> are met.</summary>
        public void RunUntilLive()
        {
            while (!world.Liveness.IsMet && world.Schedule.Step(long.MaxValue))
            {
                // the observers check every step
            }
        }
    }
}
