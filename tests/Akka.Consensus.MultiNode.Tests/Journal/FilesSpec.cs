using System.Runtime.Versioning;
using Akka.Configuration;
using Akka.Consensus.Cli;
using Akka.Consensus.Cli.Lab.Demo;
using Akka.Consensus.Files;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Journal;

/// <summary>The permissions of a node's files, and symbolic links in their place.</summary>
[UnsupportedOSPlatform("windows")]
[Trait("Tier", "gate")]
public sealed class FilesSpec : IDisposable
{
    private const UnixFileMode OwnerFile = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private const UnixFileMode OwnerFolder = OwnerFile | UnixFileMode.UserExecute;
    private const UnixFileMode ForAllToRead = OwnerFolder | UnixFileMode.OtherRead | UnixFileMode.OtherExecute;

    private readonly string _folder = Directory.CreateTempSubdirectory("akka-consensus-test-").FullName;

    [Fact(DisplayName = "New cluster folders and all configuration files should be owner-only, even files that were readable before")]
    public void Folders_and_configurations_should_be_for_their_owner()
    {
        var cluster = new LocalCluster(Path.Combine(_folder, "data"), 3, 4053);
        Directory.CreateDirectory(cluster.Nodes[0].Folder);
        File.WriteAllText(cluster.Nodes[0].ConfigFile, "akka.loglevel = INFO");
        File.SetUnixFileMode(cluster.Nodes[0].ConfigFile, OwnerFile | UnixFileMode.OtherRead);

        cluster.Write();

        Assert.All(cluster.Nodes, n => Assert.Equal(OwnerFile, File.GetUnixFileMode(n.ConfigFile)));
        Assert.All(cluster.Nodes.Skip(1), n => Assert.Equal(OwnerFolder, File.GetUnixFileMode(n.Folder)));
        Assert.StartsWith(cluster.ConfigurationOf(cluster.Nodes[0]), File.ReadAllText(cluster.Nodes[0].ConfigFile),
            StringComparison.Ordinal);
    }

    [Fact(DisplayName = "The nodes of a cluster should share a unique key and keep it when their configurations are rewritten")]
    public void The_nodes_of_a_cluster_should_have_a_key()
    {
        var (one, other) = (new LocalCluster(Path.Combine(_folder, "one"), 3, 4053),
            new LocalCluster(Path.Combine(_folder, "other"), 3, 4053));
        one.Write();
        other.Write();
        var key = Assert.Single(KeysOf(one));

        File.Delete(one.Nodes[0].ConfigFile);
        new LocalCluster(one.Folder, 3, 5053).Write();

        Assert.Equal([key], KeysOf(one));
        Assert.NotEqual([key], KeysOf(other));
        Assert.True(key.Length > 40);

        static IEnumerable<string> KeysOf(LocalCluster cluster) => cluster.Nodes
            .Select(n => NodeSettings.Load(n.Id, [], n.Folder, Config.Empty).Config.GetString("akka.consensus.group-key")).Distinct();
    }

    [Fact(DisplayName = "The plugin settings for an import should need no class, which the application gets from code")]
    public void A_plugin_should_get_its_defaults()
    {
        var file = Path.Combine(_folder, "plugin.conf");
        File.WriteAllText(file, """
            akka.consensus.journal.store = plugin
            akka.persistence {
              journal.plugin = "akka.persistence.journal.sql"
              snapshot-store.plugin = "akka.persistence.snapshot-store.sql"
              journal.sql { provider-name = "SQLite.MS", connection-string = "Data Source=voter.db" }
              snapshot-store.sql { provider-name = "SQLite.MS", connection-string = "Data Source=voter.db" }
            }
            """);

        var config = NodeSettings.Load("node-1", [file], _folder, Config.Empty).Config;

        Assert.Contains("SqlWriteJournal", config.GetString("akka.persistence.journal.sql.class"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_embedded_voter_should_be_restored_from_its_appsettings()
    {
        var (file, data) = (Path.Combine(_folder, "appsettings.json"), Path.Combine(_folder, "data"));
        var backup = Path.Combine(Repository.Root, "tests/Akka.Consensus.Tests/testdata/released/format-4.backup");
        var json = $$"""{ "Shop": { "Name": "shop-0", "Peers": "shop:4053", "DataDirectory": "{{data}}", /* a comment */ } }""";
        await File.WriteAllTextAsync(file, json, System.Text.Encoding.UTF8);

        var refused = await Tool.RunAsync(["restore", backup, "--force", "--appsettings", file]);
        var restored = await Tool.RunAsync(["restore", backup, "--force", "--appsettings", file, "--section", "Shop"]);

        Assert.Contains("'Consensus' is missing", refused.Error, StringComparison.Ordinal);
        Assert.Matches("^shop-0~.* is the only voter of a new group", restored.Output + restored.Error);
        Assert.True(File.Exists(Path.Combine(data, "restored")));
    }

    [Theory]
    [InlineData("", "--name a --data data", "nothing was changed")]
    [InlineData("the old group is stopped", "--name a --data data", null)]
    [InlineData("", "--name a --data data --drill", null)]
    [InlineData("", "--name a --force", "Give --data")]
    [InlineData("", "--config used.conf --data data --force", "Give a new --id")]
    public async Task A_restore_should_need_a_confirmation_a_folder_and_an_unused_id(string typed, string options, string? refusal)
    {
        var backup = Path.Combine(Repository.Root, "tests/Akka.Consensus.Tests/testdata/released/format-4.backup");
        var used = Actors.Restoring.BackupFile.Read(backup).Membership.Voters[0];
        await File.WriteAllTextAsync(Path.Combine(_folder, "used.conf"), $"akka.consensus {{ node-id = \"{used}\", members = [a] }}");
        var command = $"echo \"$1\" | \"$0\" restore \"$2\" --listen 127.0.0.1:4053 --peers 127.0.0.1 {options}";

        var ended = await Tool.EndAsync(Tool.Start("sh", ["-c", command, Tool.Executable, typed, backup], _folder));

        Assert.Contains(refusal ?? "only voter of a new group", ended.Output + ended.Error, StringComparison.Ordinal);
        Assert.Equal(refusal is null, Directory.Exists(Path.Combine(_folder, "data")));
    }

    [Fact]
    public async Task The_manuals_restore_of_a_standalone_voter_should_print_a_start_command_with_its_addresses()
    {
        var page = await File.ReadAllTextAsync(Path.Combine(Repository.Root, "docs/operations/backup.md"));
        var shown = page.Split("akka-consensus restore monday.backup --name locks-0")[1].Split('#')[0];
        var options = shown.Replace("/var/lib/akka-consensus", "data", StringComparison.Ordinal)
            .Split([' ', '\\', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries);
        var backup = Path.Combine(Repository.Root, "tests/Akka.Consensus.Tests/testdata/released/format-4.backup");
        await File.WriteAllTextAsync(Path.Combine(_folder, "cluster.conf"), "akka.consensus.allow-plaintext = on");

        var restored = await Tool.RunAsync(["restore", backup, "--force", "--name", "locks-0", .. options], _folder);

        Assert.True(File.Exists(Path.Combine(_folder, "data", "restored")), $"{restored}");
        Assert.Matches("Start the node: .* --config .*cluster.conf --peers consensus.example.org --listen 0.0.0.0 --advertise locks-0",
            restored.Output);
    }

    [Theory]
    [InlineData("", "--drill", "Production")]
    [InlineData("ASPNETCORE_ENVIRONMENT=Staging", "", "Staging")]
    [InlineData("DOTNET_ENVIRONMENT=Other ASPNETCORE_ENVIRONMENT=Staging", "", "base")]
    [InlineData("DOTNET_ENVIRONMENT=Production", "--environment Staging", "Staging")]
    [InlineData("", "--appsettings appsettings.Empty.json", "base")]
    public async Task A_restore_should_use_and_name_the_folder_of_the_hosts_environment(string variables, string flags, string folder)
    {
        await WriteAsync("json", """ "Name": "shop-0", "DataDirectory": "base" """);
        await WriteAsync("Production.json", """ "DataDirectory": "Production" """);
        await WriteAsync("Staging.json", """ "DataDirectory": "Staging" """);
        await WriteAsync("Empty.json", """ "Name": "shop-0" """);
        var backup = Path.Combine(Repository.Root, "tests/Akka.Consensus.Tests/testdata/released/format-4.backup");
        string[] command = [Tool.Executable, "restore", backup, .. Words($"--force --appsettings appsettings.json {flags}")];

        var restored = await Tool.EndAsync(
            Tool.Start("env", [.. Words($"DOTNET_ENVIRONMENT= ASPNETCORE_ENVIRONMENT= {variables}"), .. command], _folder));

        Assert.True(File.Exists(Path.Combine(_folder, folder, "restored")), $"{restored}");
        Assert.Contains(Path.Combine(_folder, folder), restored.Output, StringComparison.Ordinal);
        Assert.Equal(flags == "--drill", File.Exists(Path.Combine(_folder, folder, "drill")));

        Task WriteAsync(string suffix, string keys) =>
            File.WriteAllTextAsync(Path.Combine(_folder, $"appsettings.{suffix}"), $$"""{ "Consensus": { {{keys}} } }""");

        static string[] Words(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
    }

    [Fact(DisplayName = "A demo should get a new, owner-only folder")]
    public void The_folder_of_a_demo_should_be_a_new_one()
    {
        var (one, other) = (new RunFolder(named: null, "demo"), new RunFolder(named: null, "demo"));

        Assert.NotEqual(one.Path, other.Path);
        Assert.Equal(OwnerFolder, File.GetUnixFileMode(one.Path));
        one.RemoveTemporary();
        other.RemoveTemporary();
        Assert.False(Directory.Exists(one.Path));
    }

    [Theory(DisplayName = "A node should refuse to start, with a one-line error, if one of its files is a symbolic link")]
    [InlineData("node.pid")]
    [InlineData("lock")]
    [InlineData("journal.mark")]
    [InlineData("journal.dat")]
    [InlineData("journal.db")]
    [InlineData("snapshots.db")]
    public async Task A_link_should_not_be_followed(string name)
    {
        var (data, target) = LinkTo(name);

        var refused = await Tool.RunAsync(["node", "--id", "node-1", "--data", data, "--config", ConfigWithFreePort()]);

        AssertRefused(refused, name, target);
    }

    [Fact]
    public async Task An_import_should_not_follow_a_link_in_the_place_of_the_write_ahead_log()
    {
        var (data, target) = LinkTo("journal.db-wal");
        await File.WriteAllBytesAsync(Path.Combine(data, "journal.db"), []);

        var refused = await Tool.RunAsync(["node", "--id", "node-1", "--data", data, "--config", ConfigWithFreePort()]);

        AssertRefused(refused, "journal.db-wal", target);
    }

    [Fact(DisplayName = "up should not follow a symbolic link in place of a node's log")]
    public async Task A_link_in_the_place_of_the_log_should_not_be_followed()
    {
        var (data, target) = LinkTo("node.log");

        var refused = await Tool.RunAsync(["up", "--nodes", "1", "--base-port", $"{FreePorts.Take(1)}", "--data",
            Path.GetDirectoryName(data)!]);

        AssertRefused(refused, "node.log", target);
    }

    [Fact(DisplayName = "An oversized node log should be rotated, replacing the previous one, and restart empty")]
    public void A_log_that_has_grown_should_be_set_aside()
    {
        var node = new LocalNode("node-1", 4053, _folder);
        using var writer = new FileStream(OwnFile.OpenInheritedToAppend(node.LogFile), FileAccess.Write, bufferSize: 0);
        File.WriteAllText(node.LogFile + ".1", "of the week before last");
        var line = new byte[NodeLog.Longest];
        writer.Write(line);
        NodeLog.Bound(node.LogFile);
        Assert.Equal(line.Length, new FileInfo(node.LogFile).Length);

        writer.WriteByte((byte)'x');
        NodeLog.Bound(node.LogFile);
        writer.WriteByte((byte)'y');

        Assert.Equal("y", File.ReadAllText(node.LogFile));
        Assert.Equal([.. line, (byte)'x'], File.ReadAllBytes(node.LogFile + ".1"));
    }

    [Fact(DisplayName = "A node should rotate its own log, even after up is killed")]
    [Trait("Tier", "long")]
    public async Task A_node_should_bound_its_log_itself()
    {
        await using var cluster = await RealCluster.StartAsync(nodes: 1);
        await cluster.KillUpAsync();
        var log = Path.Combine(cluster.Folder, "node-1", "node.log");

        using (var writer = new FileStream(OwnFile.OpenInheritedToAppend(log), FileAccess.Write))
            writer.Write(new byte[NodeLog.Longest]);

        await UntilAsync(() => File.Exists(log + ".1") && new FileInfo(log).Length < NodeLog.Longest);
        Assert.Equal(0, (await cluster.RunAsync("lock", "x", "--", "true")).ExitCode);
    }

    [Fact(DisplayName = "An unwritable folder should be reported as unwritable, not as in use by another process")]
    public async Task A_folder_that_cannot_be_written_to_should_be_said_to_be_so()
    {
        // A directory cannot be opened for writing, like a file in a read-only folder. This also works if the tests run as root.
        var data = Path.Combine(_folder, "node-1");
        Directory.CreateDirectory(Path.Combine(data, "node.pid"), OwnerFolder);

        var refused = await Tool.RunAsync(["node", "--id", "node-1", "--data", data]);

        Assert.Equal(1, refused.ExitCode);
        Assert.Contains("not writable", refused.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("already runs", refused.Error, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "A node should make its folder owner-only, and warn if others can read a password file")]
    public async Task A_node_should_warn_of_what_is_open_to_others()
    {
        var (made, open) = (Path.Combine(_folder, "made"), Path.Combine(_folder, "open"));
        Directory.CreateDirectory(open);
        File.SetUnixFileMode(open, ForAllToRead);
        var (secret, plain) = (Path.Combine(_folder, "secret.conf"), ConfigWithFreePort());
        await File.WriteAllTextAsync(secret, "akka.remote.dot-netty.tcp.ssl.certificate.password = x");
        File.SetUnixFileMode(secret, OwnerFile | UnixFileMode.GroupRead);
        File.SetUnixFileMode(plain, OwnerFile | UnixFileMode.GroupRead);

        await using (var one = LoggedProcess.StartNode("node-1", made, plain))
        {
            await one.SaidAsync("runs, process");
            await one.KillAsync();
            await one.EndAsync();
            Assert.DoesNotContain(one.Lines, l => l.Contains("chmod", StringComparison.Ordinal));
        }

        await using var other = LoggedProcess.StartNode("node-1", open, plain, secret);
        await other.SaidAsync("runs, process");
        await other.KillAsync();
        await other.EndAsync();

        Assert.Equal((OwnerFolder, OwnerFolder), (File.GetUnixFileMode(made), File.GetUnixFileMode(open)));
        var warnings = other.Lines.Where(l => l.StartsWith("akka-consensus: ", StringComparison.Ordinal));
        Assert.Collection(warnings,
            folder => Assert.Contains("its mode is now 700", folder, StringComparison.Ordinal),
            file => Assert.EndsWith($"chmod 600 '{secret}'.", file, StringComparison.Ordinal));
    }

    [Fact]
    public void A_folder_that_all_users_share_should_keep_its_mode()
    {
        const UnixFileMode Shared = ForAllToRead | UnixFileMode.OtherWrite | UnixFileMode.StickyBit;
        File.SetUnixFileMode(_folder, Shared);

        Permissions.Check(_folder, []);

        Assert.Equal(Shared, File.GetUnixFileMode(_folder));
    }

    [Theory]
    [InlineData(UnixFileMode.GroupWrite)]
    [InlineData(UnixFileMode.OtherWrite)]
    public async Task A_node_should_refuse_a_configuration_in_its_folder_that_others_can_change(UnixFileMode access)
    {
        var file = Path.Combine(_folder, NodeSettings.ConfigFileName);
        File.Move(ConfigWithFreePort(), file);
        File.SetUnixFileMode(file, OwnerFile | access);

        var refused = await Tool.RunAsync(["node", "--id", "node-1", "--data", _folder]);

        Assert.Equal(ExitCodes.Usage, refused.ExitCode);
        Assert.Contains($"chmod 600 '{file}'", refused.Error, StringComparison.Ordinal);
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private string ConfigWithFreePort()
    {
        var file = Path.Combine(_folder, "port.conf");
        File.WriteAllText(file, $"akka.remote.dot-netty.tcp.port = {FreePorts.Take(1)}");
        return file;
    }

    private (string Data, string Target) LinkTo(string name)
    {
        var data = Path.Combine(_folder, "node-1");
        Directory.CreateDirectory(data, OwnerFolder);
        var target = Path.Combine(_folder, "target");
        File.WriteAllText(target, "somebody else's");
        File.CreateSymbolicLink(Path.Combine(data, name), target);
        return (data, target);
    }

    private static void AssertRefused(Ended refused, string name, string target)
    {
        Assert.NotEqual(0, refused.ExitCode);
        Assert.Contains($"{name} is a link", refused.Error, StringComparison.Ordinal);
        Assert.Single(refused.Error.Trim().Split('\n'));
        Assert.Equal("somebody else's", File.ReadAllText(target));
    }
}
