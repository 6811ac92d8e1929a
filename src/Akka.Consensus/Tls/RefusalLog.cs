using System.Diagnostics;

namespace Akka.Consensus.Tls;

/// <summary>Logs refused connections: at most once a minute for the same host and reason, because a refused peer tries again.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class RefusalLog(Action<string> warn, string what = "TLS: Refused")
{
    // Bounds the memory and the log against a peer that causes a new reason each time.
    private const int MostAtATime = 256;
    private static readonly TimeSpan Quiet = TimeSpan.FromMinutes(1);

    private readonly Dictionary<(string Host, string Reason), long> _said = [];
    private readonly Lock _lock = new();

    /// <summary>Logs a refusal, unless the same one was logged within the last minute.</summary>
    /// <param name="peer">The peer: an address with a port, or an Akka address.</param>
    /// <param name="reason">The reason.</param>
    public void Refused(string peer, string reason)
    {
        if (MayBeSaid((HostOf(peer), reason)))
            warn($"{what} {peer}: {reason.TrimEnd('.')}.");
    }

    private static string HostOf(string peer) => peer.LastIndexOf(':') is > 0 and var colon ? peer[..colon] : peer;

    private bool MayBeSaid((string Host, string Reason) refusal)
    {
        lock (_lock)
        {
            if (_said.TryGetValue(refusal, out var last) && Stopwatch.GetElapsedTime(last) < Quiet)
                return false;
            if (_said.Count >= MostAtATime)
            {
                foreach (var (old, _) in _said.Where(s => Stopwatch.GetElapsedTime(s.Value) >= Quiet).ToList())
                    _said.Remove(old);
            }

            if (_said.Count >= MostAtATime)
                return false;
            _said[refusal] = Stopwatch.GetTimestamp();
            return true;
        }
    }
}
