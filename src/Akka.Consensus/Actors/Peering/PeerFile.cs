using Akka.Consensus.Core;
using Akka.Consensus.Files;
using Akka.Event;
using NodeAddress = Akka.Actor.Address;

namespace Akka.Consensus.Actors.Peering;

/// <summary>
/// The file <c>peers</c>: where the members last ran. After a restart they are looked for there, because the seed nodes may have been
/// replaced long ago. It is only a hint, so a file that cannot be read or written does no harm. Not thread-safe.
/// </summary>
internal sealed class PeerFile
{
    private readonly string _path;
    private readonly ILoggingAdapter _log;
    private Dictionary<NodeId, NodeAddress> _known = [];

    public PeerFile(string folder, ILoggingAdapter log)
    {
        (_path, _log) = (Path.Combine(folder, "peers"), log);
        Try(() =>
        {
            foreach (var line in File.Exists(_path) ? File.ReadAllLines(_path) : [])
            {
                if (line.Split(' ', 2) is [var place, var node] && NodeAddress.TryParse(place, out var address) && address.HasGlobalScope)
                    _known[new NodeId(node)] = address;
            }
        });
    }

    /// <summary>The remembered addresses. A later update does not change the result.</summary>
    public IReadOnlyDictionary<NodeId, NodeAddress> Addresses => _known;

    /// <summary>Stores the addresses of the members, if they have changed. One that is unknown now stays as it was.</summary>
    /// <param name="members">The members.</param>
    /// <param name="confirmed">From where a member has sent messages.</param>
    /// <param name="assumed">Where a member is said to run. That never replaces a stored address.</param>
    public void Update(IEnumerable<NodeId> members, Func<NodeId, NodeAddress?> confirmed, Func<NodeId, NodeAddress?> assumed)
    {
        var present = members.Select(id => (Id: id, Address: confirmed(id) ?? _known.GetValueOrDefault(id) ?? assumed(id)))
            .Where(m => m.Address is not null).ToDictionary(m => m.Id, m => m.Address!);
        if (present.Count == _known.Count && !present.Except(_known).Any())
            return;
        _known = present;
        Try(() => PrivateAccess.Write(_path, string.Concat(present.Select(m => $"{m.Value} {m.Key}\n"))));
    }

    private void Try(Action use)
    {
        try
        {
            use();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            _log.Warning(
                "{0} cannot be used, so after a restart this node will know only its configured peers: {1}", _path, failure.Message);
        }
    }
}
