using System.Diagnostics;

namespace Akka.Consensus.Chaos.Driver;

/// <summary>The witness of each member, which shares that member's network faults. Not thread-safe.</summary>
internal sealed class Witnesses(Layout layout, Network network, string folder) : IDisposable
{
    private readonly Dictionary<int, Process> _running = [];

    /// <summary>Starts a member's witness, unless it runs.</summary>
    public void Start(int member)
    {
        if (_running.ContainsKey(member))
            return;
        var contacts = string.Join(',', Enumerable.Range(0, Layout.Voters).Select(voter => $"{Layout.HostOf(voter)}:{Layout.Port}"));
        var tls = layout.HasStandaloneVoters
            ? $"--certificate {StandaloneVoters.Certificate} --authority {StandaloneVoters.Authority}"
            : "";
        _running[member] = Process.Start("ip", ["netns", "exec", network.NamespaceOf(member), "sh", "-c",
            $"cd '{folder}'; exec \"$@\" --contact {contacts} {tls} >> witness-{member}.log 2>&1", "sh",
            StandaloneVoters.Cli, "witness", Layout.WitnessDirectoryOf(folder, member)]);
    }

    public void Kill(int member)
    {
        if (!_running.Remove(member, out var witness))
            return;
        witness.Kill();
        witness.Dispose();
    }

    public void Dispose() => _running.Keys.ToList().ForEach(Kill);
}
