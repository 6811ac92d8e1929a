using System.Text;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Journal;

/// <summary>Damage to the journal on one node's disk, and how that node and the others react.</summary>
[Trait("Tier", "gate")]
public sealed class JournalIntegritySpec(HealedCluster healed) : HealedSpec(healed)
{
    private const string Victim = "node-2";
    private const string ResourceName = "integrity/1";

    private static readonly string[] Files = ["journal.dat", "journal.mark"];

    /// <summary>Ways to damage the files of a killed node, each with text that the node's error must contain.</summary>
    private static readonly (string How, Action<string> Damage, string Word)[] Damages =
    [
        ("the end is lost", f => Cut(f, Find(f, "integrity/8")), "journal.mark"),
        ("all from the middle on is zeros", f => Erase(f, Find(f, ResourceName)), "journal.mark"),
        ("a byte in the middle is flipped", f => Flip(f, Find(f, ResourceName)), "has a wrong checksum"),
        ("a byte of the header is flipped", f => Flip(f, 0), "header"),
        ("the file is emptied", f => Cut(f, 0), "it is empty"),
        ("the file is gone, and the mark is not", File.Delete, "it is missing"),
        ("the mark is cut", f => Cut(Path.ChangeExtension(f, ".mark")), "journal.mark"),
    ];

    [Fact(DisplayName = "A node with a damaged journal should refuse to start and give the reason, while the other two continue")]
    public async Task A_damaged_journal_should_be_noticed_at_start()
    {
        var cluster = await WholeAsync();
        var folder = cluster.FolderOf(Victim);
        var journal = Path.Combine(folder, "journal.dat");

        // With only two of three nodes up, each grant is on both disks.
        await cluster.KillAsync("node-3");
        for (var i = 0; i < 9; i++)
            await cluster.GrantAsync($"integrity/{i}");
        await cluster.KillAsync(Victim);
        cluster.Restart("node-3");
        var content = Files.ToDictionary(f => f, f => File.ReadAllBytes(Path.Combine(folder, f)));

        try
        {
            foreach (var (how, damage, word) in Damages)
            {
                Restore(folder, content);
                damage(journal);

                var refused = await Tool.RunAsync(["node", "--id", Victim, "--data", folder]);

                Assert.True(refused.ExitCode == 1, $"{how}: {refused}");
                Assert.Contains($"'{journal}'", refused.Error, StringComparison.Ordinal);
                Assert.Contains(word, refused.Error, StringComparison.Ordinal);
                Assert.Contains("Do not delete", refused.Error, StringComparison.Ordinal);
                Assert.Contains("members replace", refused.Error, StringComparison.Ordinal);
                Assert.Single(refused.Error.Trim().Split('\n'));
                await cluster.GrantAsync(how);
            }
        }
        finally
        {
            Restore(folder, content); // other tests use this cluster, too
        }

        // With its files restored, the node votes again: without node-1, a grant needs its vote.
        cluster.Restart(Victim);
        await cluster.KillAsync("node-1");
        await cluster.GrantAsync("again");
    }

    [Fact(DisplayName = "A node with damaged snapshots should move them aside, fetch a snapshot from another node, and vote")]
    public async Task A_node_whose_snapshots_are_damaged_should_vote()
    {
        // Keep so few entries that catching up needs a snapshot.
        await using var cluster = await RealCluster.StartNodesAsync(
            (_, _) => "akka.consensus { snapshot-interval = 100, log-tail = 10, trim-interval = 100 }");
        var load = await cluster.RunAsync("bench", "locks", "--clients", "16", "--pairs", "2000");
        Assert.True(load.ExitCode == 0, load.ToString());

        // node-3 will be the only one that has the state.
        await cluster.GrantAsync("before");
        await cluster.UntilAppliedAsync("node-3", cluster.Locks.Seen);
        await cluster.KillAsync(Victim);
        var folder = Path.Combine(cluster.Folder, Victim);
        foreach (var file in Directory.EnumerateFiles(folder, "snapshots.db*"))
            await File.WriteAllTextAsync(file, new string('x', 10_000));

        cluster.Restart(Victim);
        await cluster.KillAsync("node-1");

        await cluster.GrantAsync("after");
        Assert.Single(Directory.EnumerateFiles(folder, "snapshots.db.damaged-*"));
        await cluster.UntilLoggedAsync(Victim, "snapshots were damaged");
        await cluster.EachVoterVotesAsync();
    }

    [Fact(DisplayName = "A node that is killed repeatedly under load should recover each time, and vote")]
    public async Task A_node_that_is_killed_again_and_again_should_come_back()
    {
        await using var cluster = await RealCluster.StartNodesAsync();
        var mark = Path.Combine(cluster.FolderOf(Victim), "journal.mark");
        using var load = cluster.Start("bench", "locks", "--clients", "16", "--seconds", "600");
        LoggedProcess? restarted = null;
        for (var round = 0; round < 5; round++)
        {
            // The first change may come from recovery. The second shows that the node votes.
            await ChangeAsync(mark, restarted, cluster);
            await ChangeAsync(mark, restarted, cluster);
            await cluster.KillAsync(Victim);
            restarted = cluster.Restart(Victim);
        }

        load.Kill();
        await cluster.EachVoterVotesAsync();
    }

    /// <summary>Waits until a node has changed the content of a file.</summary>
    private static async Task ChangeAsync(string file, LoggedProcess? node, RealCluster cluster)
    {
        var before = Convert.ToHexString(File.ReadAllBytes(file));
        await UntilAsync(() => node?.HasExited == true || before != Convert.ToHexString(File.ReadAllBytes(file)));
        Assert.False(node is { HasExited: true }, $"it ended: {cluster.LogOf(Victim)}");
    }

    private static void Restore(string folder, Dictionary<string, byte[]> content)
    {
        foreach (var (name, bytes) in content)
            File.WriteAllBytes(Path.Combine(folder, name), bytes);
    }

    private static int Find(string file, string text) => File.ReadAllBytes(file).AsSpan().IndexOf(Encoding.UTF8.GetBytes(text));

    private static void Flip(string file, int at)
    {
        var content = File.ReadAllBytes(file);
        content[at] ^= 1;
        File.WriteAllBytes(file, content);
    }

    private static void Erase(string file, int from)
    {
        var length = new FileInfo(file).Length;
        Cut(file, from);
        Cut(file, length);
    }

    private static void Cut(string file) => Cut(file, new FileInfo(file).Length / 2);

    private static void Cut(string file, long length)
    {
        using var open = new FileStream(file, FileMode.Open);
        open.SetLength(length);
    }
}
