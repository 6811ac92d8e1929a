using Akka.Consensus.Core.Locks;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Journal;

/// <summary>A node whose folder was emptied has lost its promises.</summary>
[Trait("Tier", "gate")]
public sealed class AmnesiaSpec(HealedCluster healed) : HealedSpec(healed)
{
    private const string Victim = "node-3";

    [Fact(DisplayName = "A wiped node should report that it does not vote, keep learning, and vote again when its journal is restored")]
    public async Task A_wiped_node_should_not_vote_and_say_so()
    {
        var cluster = await WholeAsync();
        await cluster.KillAsync(Victim);
        var aside = Directory.CreateDirectory(Path.Combine(cluster.Folder, "aside")).FullName;
        Move(Directory.EnumerateFiles(cluster.FolderOf(Victim)).Where(f => !f.EndsWith(".conf", StringComparison.Ordinal)), aside);

        cluster.Restart(Victim);
        await UntilAsync(() => cluster.LogOf(Victim).Split('\n').Any(l => l.Contains("does not vote", StringComparison.Ordinal)
            && l.Contains("journal", StringComparison.Ordinal)), () => cluster.LogOf(Victim));
        var health = await Tool.RunAsync(["health", "--contact", cluster.ContactOf(Victim)], cluster.Folder, timeout: "12s");
        Assert.True(health.ExitCode == 1, health.ToString());
        Assert.Contains("not admitted", health.Error, StringComparison.Ordinal);

        await UntilAsync(async () => (await cluster.DoAsync("members")).Contains("cannot tolerate", StringComparison.Ordinal));

        var token = await cluster.GrantAsync("learnt");
        await cluster.UntilToldAsync(Victim, "learnt",
            events => events.Any(e => e.Kind == LockEventKind.Granted && e.Token.Value == token));

        // With one of the other two down, the wiped node must not count towards a majority.
        await cluster.KillAsync("node-2");
        var refused = await Tool.RunAsync(["lock", "x", "--wait", "4s", "--", "true"], contacts: cluster.Contacts);
        Assert.True(refused.ExitCode == 75, refused.ToString());
        cluster.Restart("node-2");
        await cluster.GrantAsync("x");

        await cluster.KillAsync(Victim);
        Move(Directory.EnumerateFiles(aside), cluster.FolderOf(Victim));
        cluster.Restart(Victim);
        await cluster.KillAsync("node-2");
        await cluster.GrantAsync("x");
    }

    private static void Move(IEnumerable<string> files, string folder)
    {
        foreach (var file in files.ToList())
            File.Move(file, Path.Combine(folder, Path.GetFileName(file)), overwrite: true);
    }
}
