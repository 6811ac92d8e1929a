using Akka.Configuration;
using Akka.Consensus.Journal;
using Xunit;

namespace Akka.Consensus.Tests.Journal;

/// <summary>The home folder in <c>data-dir</c>.</summary>
public sealed class DataDirectoryPathSpec
{
    [Fact]
    public void A_tilde_in_HOCON_should_be_the_home_folder()
    {
        var home = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile, Environment.SpecialFolderOption.DoNotVerify);

        var settings = ConsensusSettings.Create(
            ConfigurationFactory.ParseString("akka.consensus.data-dir = \"~/data\"").WithFallback(Consensus.DefaultConfig()));

        Assert.Equal(Path.Join(home, "/data"), settings.DataDirectory);

        // The journal's extension reads its settings by itself.
        var own = Configuration.ConfigurationFactory.ParseString("data-dir = \"~/data\"");
        Assert.Equal(settings.DataDirectory, JournalSettings.Create(own).DataDirectory);
    }

    [Theory]
    [InlineData("~/data", "journal.dat", "~/data")]
    [InlineData("~/data", "journal.db", "~/data")]
    [InlineData("~/data", "journal.mark", "~/data")]
    [InlineData("~/data", "lock", "home/data")]
    [InlineData("~", "lock", "home")]
    [InlineData("~data", "lock", "~data")]
    public void A_folder_named_tilde_should_stay_in_use_only_with_a_journal(string path, string file, string expected)
    {
        var working = Directory.CreateTempSubdirectory("akka-consensus-");
        File.WriteAllText(Path.Combine(working.CreateSubdirectory(path).FullName, file), "");

        var used = DataDirectoryPath.Expand(path, working.FullName, "home");

        working.Delete(recursive: true);
        Assert.Equal(expected, used);
    }
}
