using System.Text;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Commands;

/// <summary>The bytes that <c>map</c> and <c>decide</c> take from a shell, and give to files and terminals.</summary>
[Trait("Tier", "gate")]
public sealed class StoredValuesSpec
{
    [Fact]
    public async Task A_file_should_come_back_unchanged_and_a_terminal_should_get_no_control_characters()
    {
        await using var cluster = await RealCluster.StartNodesAsync((_, _) => "akka.consensus.maps.files.strategy = paxos", nodes: 1);
        byte[] text = Encoding.UTF8.GetBytes("{\r\n\t\"می\u200Cروم\u202E\": \"\u001b[31m\"\n}\n"), binary = [0x89, 0, 0xff, 10];
        foreach (var (name, bytes) in new[] { ("text", text), ("binary", binary) })
        {
            await File.WriteAllBytesAsync(Path.Combine(cluster.Folder, name), bytes);

            await RunAsync(0, $"$0 map put files {name} - < {name} && $0 map get files {name} > got && $0 decide {name} - < {name} > won");

            Assert.Equal(bytes, await File.ReadAllBytesAsync(Path.Combine(cluster.Folder, "got")));
            Assert.Equal(bytes, await File.ReadAllBytesAsync(Path.Combine(cluster.Folder, "won")));
        }

        var screen = (await RunAsync(0, """script -qec "$0 map get files text; $0 decide text" /dev/null""")).Output;
        Assert.Equal(2, screen.Split("می\u200Cروم\uFFFD\": \"\uFFFD[31m\"").Length - 1);
        Assert.Contains("\"base64\":\"iQD/Cg==\"", (await RunAsync(0, "$0 decide binary --json")).Output, StringComparison.Ordinal);
        Assert.Contains("not UTF-8", (await RunAsync(64, @"$0 map put files a $(printf 'Gr\374\337e')")).Error, StringComparison.Ordinal);
        Assert.Contains("too long", (await RunAsync(64, "$0 map put files a - < /dev/zero")).Error, StringComparison.Ordinal);

        async Task<Ended> RunAsync(int exitCode, string script)
        {
            var ended = await Tool.EndAsync(Tool.Start("sh", ["-c", script, Tool.Executable], cluster.Folder, cluster.Contacts, "2m"));
            Assert.True(ended.ExitCode == exitCode, $"{ended}");
            return ended;
        }
    }
}
