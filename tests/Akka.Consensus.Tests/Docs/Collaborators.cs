using Akka.Consensus.Core.Locks;

// Outside the namespace Akka.Consensus, so that a sample compiles only with the using lines that a user needs.
namespace Manual;

/// <summary>What the elected leader does: it says how far it came.</summary>
internal interface ISchedule
{
    Task<string> RunAsync(string? from, FencingToken term, CancellationToken lost);
}

/// <summary>What a lock guards: it refuses a token that is lower than one it has seen.</summary>
internal interface IOrders
{
    Task ShipAsync(int order, FencingToken token, CancellationToken lost);
}

/// <summary>What the hosted service writes to.</summary>
internal interface IReports
{
    Task WriteAsync(FencingToken token, CancellationToken lost);
}

internal interface IDailyReports
{
    Task WriteAsync(DateTime day, FencingToken token, CancellationToken cancellationToken);
}

internal interface IOutbox
{
    Task<IReadOnlyList<string>> ListTenantsAsync(CancellationToken cancellationToken);

    Task SendAsync(string tenant, FencingToken token, CancellationToken cancellationToken);
}
