using System.Diagnostics;
using System.Text.Json.Nodes;

namespace Akka.Consensus.Chaos.Driver;

/// <summary>One network namespace per member, on a bridge. Faults act on packets, so the kernel's TCP reacts. Thread-safe.</summary>
internal sealed class Network : IDisposable
{
    private const int Nobody = 0xff;
    private const int Driver = 0xfe;

    private static int _created;

    // The kernel removes a namespace's devices late, so each run needs new names.
    private readonly string _bridge = $"lan{Interlocked.Increment(ref _created)}";
    private readonly Dictionary<(int From, int To, bool Resets), int> _cuts = [];
    private int _count;

    public Network(int count)
    {
        Shell($"ip link add {_bridge} address {MacOf(Driver)} up type bridge; ip address add {Layout.DatabaseHost}/24 dev {_bridge}");
        for (var member = 0; member < count; member++)
            Add();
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

    /// <returns>A further member.</returns>
    public int Add()
    {
        var member = Interlocked.Increment(ref _count) - 1;
        var name = NamespaceOf(member);
        Shell($"""
            ip netns add {name}
            ip link add {name} type veth peer name eth0 address {MacOf(member)} netns {name}
            ip link set {name} master {_bridge} up
            ip -n {name} address add {Layout.HostOf(member)}/24 dev eth0
            ip -n {name} link set eth0 up
            ip -n {name} link set lo up
            """);
        return member;
    }

    /// <summary>Nothing responds at the member's address any more, as after the deletion of a pod.</summary>
    public void Remove(int member) => Shell($"ip -n {NamespaceOf(member)} address flush dev eth0");

    /// <summary>Drops the packets between the database and one member, or all members, until a task completes.</summary>
    public static async Task SilenceDatabaseAsync(int? member, Task until)
    {
        var (table, hosts) = ($"t{Guid.NewGuid():N}", member is { } one ? Layout.HostOf(one) : $"{Layout.DatabaseHost}/24");
        Shell($$"""
            nft 'table ip {{table}} {
              chain i { type filter hook input priority 0; ip saddr {{hosts}} drop; }
              chain o { type filter hook postrouting priority 0; ip daddr {{hosts}} ip saddr {{Layout.DatabaseHost}} drop; }
            }'
            """);
        await until;
        Shell($"nft delete table ip {table}");
    }

    /// <summary>Begins to count the packets that these members send to one another, and to any other member.</summary>
    public void CountPackets(int[] members) => Shell(string.Join('\n', members.Select(member => $$"""
        ip netns exec {{NamespaceOf(member)}} nft 'table ip sent {
          counter inside { }; counter outside { }
          chain o {
            type filter hook output priority 0; oif lo accept; ip daddr {{Layout.DatabaseHost}} accept
            ip daddr { {{string.Join(", ", members.Select(Layout.HostOf))}} } counter name inside accept
            counter name outside
          }
        }'
        """)));

    public (long Inside, long Outside) PacketsOf(int[] members)
    {
        return (members.Sum(member => Read(member, "inside")), members.Sum(member => Read(member, "outside")));

        long Read(int member, string counter)
        {
            string[] arguments = ["netns", "exec", NamespaceOf(member), "nft", "--json", "list", "counter", "ip", "sent", counter];
            using var nft = Process.Start(new ProcessStartInfo("ip", arguments) { RedirectStandardOutput = true })!;
            return (long)JsonNode.Parse(nft.StandardOutput.ReadToEnd())!["nftables"]![1]!["counter"]!["packets"]!;
        }
    }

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

    public void Dispose() => Shell(string.Join('\n',
        Enumerable.Range(0, _count).Select(m => $"ip netns delete {NamespaceOf(m)}").Append($"ip link delete {_bridge}")));

    private static string MacOf(int member) => $"02:00:00:00:00:{member:x2}";

    private string DropCommand(int from, int to, bool isCut) =>
        $"ip -n {NamespaceOf(from)} neighbour replace {Layout.HostOf(to)} dev eth0 lladdr {MacOf(isCut ? Nobody : to)}";

    private string ResetCommand(int from, int to, bool isCut) => $"ip netns exec {NamespaceOf(to)} nft " + (isCut
        ? $"'add table ip from{from}; add chain ip from{from} c {{ type filter hook input priority 0; }}; "
            + $"add rule ip from{from} c ip saddr {Layout.HostOf(from)} tcp flags & rst == 0 reject with tcp reset'"
        : $"delete table ip from{from}");
}
