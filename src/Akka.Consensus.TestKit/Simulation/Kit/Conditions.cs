namespace Akka.Consensus.Simulation.Kit;

/// <summary>
/// The current faults of links and disks. Endpoints are numbered. Nodes start at 0. Clients have one endpoint each, starting at
/// <see cref="FirstClient"/>, or after the given number of nodes.
/// </summary>
internal sealed class Conditions(Schedule schedule, int nodes = Conditions.FirstClient)
{
    public const int FirstClient = 8;

    private const int None = -1;

    private readonly Links _cutUntil = new();
    private readonly Links _cloggedUntil = new();
    private readonly long[] _fullUntil = new long[nodes];
    private readonly bool[] _isHealthy = new bool[nodes];
    private readonly bool[] _isCutOff = new bool[nodes];
    private readonly int[] _onlyLink = [.. Enumerable.Repeat(None, nodes)];
    private bool _isHealed;
    private bool _isAnyLeftBroken;

    /// <summary>Whether faults have ended for this process.</summary>
    public bool IsHealthy(int endpoint) =>
        _isHealed && (endpoint >= nodes || _isHealthy[endpoint] || _onlyLink[endpoint] != None);

    /// <summary>Whether faults have ended for messages from one endpoint to the other.</summary>
    public bool IsSound(int from, int to) => _isHealed && IsHealthy(from) && IsHealthy(to);

    /// <summary>From now on these nodes, and all clients, have fast disks and reliable links to one another.</summary>
    public void Heal(IEnumerable<int> healthy)
    {
        _isHealed = true;
        foreach (var node in healthy)
            _isHealthy[node] = true;
    }

    /// <summary>Isolates a node permanently.</summary>
    public void CutOff(int node)
    {
        _isAnyLeftBroken = true;
        _isCutOff[node] = true;
    }

    /// <summary>A partial partition: this node is healthy and reaches all clients, but only one other node.</summary>
    public void LeaveOneLink(int node, int other)
    {
        _isAnyLeftBroken = true;
        _onlyLink[node] = other;
    }

    /// <summary>Whether some node was left with a link to only one other node.</summary>
    public bool IsPartitioned => _onlyLink.Any(l => l != None);

    /// <summary>Blocks this direction for a while.</summary>
    public void Cut(int from, int to, long duration)
    {
        ref var until = ref _cutUntil[from, to];
        until = Math.Max(until, schedule.Now + duration);
    }

    /// <summary>Ends the cut of this direction now.</summary>
    public void Restore(int from, int to) => _cutUntil[from, to] = 0;

    public bool IsBlocked(int from, int to) =>
        (_isAnyLeftBroken && IsSevered(from, to)) || (_cutUntil[from, to] > schedule.Now && !IsSound(from, to));

    /// <summary>Holds back the messages in this direction for a while.</summary>
    public void Clog(int from, int to, long duration)
    {
        ref var until = ref _cloggedUntil[from, to];
        until = Math.Max(until, schedule.Now + duration);
    }

    /// <summary>When a message sent now in this direction is released; a past time if the link is not clogged.</summary>
    public long CloggedUntil(int from, int to) => _cloggedUntil[from, to];

    /// <summary>Every write of this node fails for a while.</summary>
    public void Fill(int node, long duration) => _fullUntil[node] = Math.Max(_fullUntil[node], schedule.Now + duration);

    public bool IsFull(int node) => _fullUntil[node] > schedule.Now && !IsHealthy(node);

    private bool IsSevered(int from, int to) => IsCutOff(from) || IsCutOff(to) || LacksLink(from, to) || LacksLink(to, from);

    private bool IsCutOff(int endpoint) => endpoint < nodes && _isCutOff[endpoint];

    private bool LacksLink(int node, int other) =>
        node < nodes && other < nodes && _onlyLink[node] != None && _onlyLink[node] != other;
}
