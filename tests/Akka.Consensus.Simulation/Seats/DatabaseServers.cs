using Akka.Consensus.Core.Seats;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Seats;

/// <summary>A server other than the primary, which some statements of a process reach.</summary>
internal sealed class StaleServer(DatabaseContent content, long until, int percent)
{
    public DatabaseContent Content { get; set; } = content;

    public long Until => until;

    /// <summary>How many of a hundred statements reach it.</summary>
    public int Percent => percent;

    /// <summary>A former primary takes writes, and cancels their commits. A standby refuses them.</summary>
    public bool IsFormerPrimary { get; init; }

    /// <summary>Whether a proxy sends all writes to the primary.</summary>
    public bool GetsOnlyReads { get; init; }
}

/// <summary>The primary, its synchronous standby, and the servers that lag behind them.</summary>
internal sealed class DatabaseServers(World world)
{
    private readonly List<Statement> _cancelled = [];
    private readonly Dictionary<string, StaleServer> _stale = [];

    /// <summary>Raised after a statement has changed the durable content. The argument is the content before.</summary>
    public event Action<Statement, DatabaseContent>? Changed;

    /// <summary>What a failover keeps.</summary>
    public DatabaseContent Durable { get; private set; } = DatabaseContent.Empty;

    /// <summary>What the primary shows. It includes the commits whose wait for the standby was cancelled.</summary>
    public DatabaseContent Visible { get; private set; } = DatabaseContent.Empty;

    public bool LacksStandby { get; private set; }

    public int Promotions { get; private set; }

    /// <summary>Whether a statement has ever reached a former primary.</summary>
    public bool HasUsedFormerPrimary { get; private set; }

    /// <summary>Executes a statement on the primary, and returns false if the unique index refuses it.</summary>
    public bool Execute(Statement statement)
    {
        if (Visible.After(statement) is not { } after)
            return false;
        Visible = after;
        _cancelled.Add(statement);
        if (!LacksStandby)
            Replicate();
        return true;
    }

    public void DetachStandby() => LacksStandby = true;

    public void AttachStandby()
    {
        LacksStandby = false;
        Replicate();
    }

    /// <summary>The standby becomes the primary.</summary>
    /// <returns>The content of the former primary.</returns>
    public DatabaseContent Promote()
    {
        var former = Visible;
        Load(Durable);
        Promotions++;
        return former;
    }

    public void Load(DatabaseContent content)
    {
        (Durable, Visible, LacksStandby) = (content, content, false);
        _cancelled.Clear();
    }

    public void Misroute(string process, StaleServer server) => _stale[process] = server;

    public void RouteAllToThePrimary() => _stale.Clear();

    /// <returns>Null for the primary.</returns>
    public StaleServer? Route(string process, Statement statement)
    {
        var server = _stale.GetValueOrDefault(process);
        if (server is null || world.Schedule.Now >= server.Until || (server.GetsOnlyReads && DatabaseContent.IsWrite(statement))
            || !world.Disks.Percent(server.Percent))
            return null;
        HasUsedFormerPrimary |= server.IsFormerPrimary;
        return server;
    }

    private void Replicate()
    {
        foreach (var statement in _cancelled)
        {
            var before = Durable;
            Durable = _cancelled.Count == 1 ? Visible : before.After(statement)!;
            Changed?.Invoke(statement, before);
        }

        _cancelled.Clear();
    }
}
