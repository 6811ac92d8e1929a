using System.Diagnostics;

namespace Akka.Consensus.Chaos.Driver;

/// <summary>One network namespace per member, on a bridge. Faults act on packets, so the kernel's TCP reacts. Thread-safe.</summary>
internal sealed class Network : IDisposable
{
    private const int Nobody = 0xff;

    private static int _created;

    // The kernel removes a namespace's devices late, so each run needs new names.
    private readonly string _bridge = $"lan{Interlocked.Increment(ref _created)}";
    private readonly Dictionary<(int From, int To, bool Resets), int> _cuts = [];
    private readonly int _count;

    public Network(int count)
    {
        _count = count;
        Shell($"ip link add {_bridge} up type bridge");
        for (var member = 0; member < count; member++)
        {
            var name = NamespaceOf(member);
            Shell($"""
                ip netns add {name}
                ip link add {name} type veth peer name eth0 address {MacOf(member)} netns {name}
                ip link set {name} master {_bridge} up
                ip -n {name} address add {Layout.HostOf(member)}/24 dev eth0
                ip -n {name} link set eth0 up
                ip -n {name} link set lo up
                """);
        }
    }

    /// <exception cref="InvalidOperationException">A command has failed.</exception>
    public static void Shell(string script)
    {
        using var shell = Process.Start("sh", ["-ec", script]);
        shell.WaitForExit();
        if (shell.ExitCode != 0)
            throw new InvalidOperationException($"This failed with the exit code {shell.ExitCode}: {script}");
    }

    public string NamespaceOf(int member) => $"{_bridge}-{member}";

    /// <summary>Cuts or restores directed links. Faults overlap, so a link works again when each of its cuts is undone.</summary>
    public void Change(IEnumerable<(int From, int To)> links, bool resets, bool isCut)
    {
        lock (_cuts)
        {
            var script = new List<string>();
            foreach (var (from, to) in links)
            {
                var cuts = _cuts[(from, to, resets)] = _cuts.GetValueOrDefault((from, to, resets)) + (isCut ? 1 : -1);
                if (cuts == (isCut ? 1 : 0))
                    script.Add(resets ? ResetCommand(from, to, isCut) : DropCommand(from, to, isCut));
            }

            Shell(string.Join('\n', script));
        }
    }

    /// <summary>Limits one direction of a link to 1 MB/s.</summary>
    public void Throttle(int from, int to) => Shell($"""
        tc -n {NamespaceOf(from)} qdisc add dev eth0 root handle 1: htb
        tc -n {NamespaceOf(from)} class add dev eth0 parent 1: classid 1:1 htb rate 8mbit
        tc -n {NamespaceOf(from)} filter add dev eth0 parent 1: u32 match ip dst {Layout.HostOf(to)} flowid 1:1
        """);

    public void Dispose() => Shell(string.Join('\n', Enumerable.Range(0, _count).Select(m => $"ip netns delete {NamespaceOf(m)}")));

    private static string MacOf(int member) => $"02:00:00:00:00:{member:x2}";

    private string DropCommand(int from, int to, bool isCut) =>
        $"ip -n {NamespaceOf(from)} neighbour replace {Layout.HostOf(to)} dev eth0 lladdr {MacOf(isCut ? Nobody : to)}";

    private string ResetCommand(int from, int to, bool isCut) => $"ip netns exec {NamespaceOf(to)} nft " + (isCut
        ? $"'add table ip from{from}; add chain ip from{from} c {{ type filter hook input priority 0; }}; "
            + $"add rule ip from{from} c ip saddr {Layout.HostOf(from)} tcp flags & rst == 0 reject with tcp reset'"
        : $"delete table ip from{from}");
}
