namespace Akka.Consensus.Benchmarks.Breadth;

/// <summary>Sets a load of some size up, measures a part of it with the meter, and cleans up. It is called several times.</summary>
internal delegate Task Workload(Meter meter, int size);

/// <summary>One feature at two sizes.</summary>
/// <param name="Name">The operation whose cost is reported. It calls the size n.</param>
/// <param name="Small">A usual size.</param>
/// <param name="Large">A larger one.</param>
/// <param name="Ours">The load for Akka.Consensus.</param>
/// <param name="Etcd">The same load for etcd; null if it has no such feature.</param>
internal sealed record Row(string Name, int Small, int Large, Workload Ours, Workload? Etcd = null);
