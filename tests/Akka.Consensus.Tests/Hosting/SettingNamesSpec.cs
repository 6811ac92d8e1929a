using Akka.Configuration;
using Akka.Configuration.Hocon;
using Akka.Consensus.Hosting;
using Microsoft.Extensions.Configuration;
using Xunit;

namespace Akka.Consensus.Tests.Hosting;

/// <summary>Each key can be set from a section, under the name that a message gives it.</summary>
public sealed class SettingNamesSpec
{
    private static readonly SettingNames Names = new("Consensus");

    [Fact]
    public void Each_key_should_be_set_by_the_name_in_a_message() => Assert.All(
        Consensus.DefaultConfig().GetConfig("akka.consensus").Leaves().Where(leaf => leaf.Path is not "in-database"), leaf =>
        {
            var key = $"akka.consensus.{leaf.Path}";
            var name = Names.In($"Set {key}.")["Set ".Length..^1];
            Assert.Matches("^Consensus(:[A-Z][A-Za-z]+)+$", name);
            var usual = leaf.Value.GetString() ?? "";
            if (leaf.Value.Values.Exists(part => part is HoconArray))
                Assert.All([Bind($"{name}=7,8"), Bind($"{name}:0=7", $"{name}:1=8")], s => Assert.Equal(["7", "8"], s.GetStringList(key)));
            else if (SettingValues.ParseSwitch(usual) is { } isOn)
                Assert.Equal(!isOn, Bind($"{name}={!isOn}").GetBoolean(key));
            else if (usual is "auto" || (usual is not "0" && SettingValues.ParseDuration(usual) is not null))
                Assert.Equal(TimeSpan.FromMinutes(7), Bind($"{name}=7m").GetDuration(key));
            else
                Assert.Equal("7", Bind($"{name}=7").GetString(key));
        });

    [Theory]
    [InlineData("Consensus:journal:assume-durable=on", "journal.assume-durable", "on")]
    [InlineData("CONSENSUS:TRANSACTIONS:MAX_WAITING=5", "transactions.max-waiting", "5")]
    [InlineData("Consensus:MaxPendingBytes=16m", "max-pending-bytes", "16m")]
    [InlineData("Consensus:StateMachines:myTally=Shop.Tally, Shop", "state-machines.myTally", "Shop.Tally, Shop")]
    public void Other_spellings_should_work(string entry, string key, string value) =>
        Assert.Equal(value, Bind(entry).GetString($"akka.consensus.{key}"));

    [Theory]
    [InlineData("Consensus:Client:MaxQuery is not an option. The options are ContactPoints,", "Consensus:Client:MaxQuery=1")]
    [InlineData("Consensus:Client must be a section", "Consensus:Client=1")]
    [InlineData("Consensus:Client:LeaveTimeout is '5', which is not a duration", "Consensus:Client:LeaveTimeout=5")]
    [InlineData("are the same setting", "Consensus:AssumeDurable=false", "Consensus:Journal:AssumeDurable=true")]
    [InlineData("Consensus:Role contains a key or a password", "Consensus:Role=Host=db;Password=secret")]
    public void A_mistake_should_be_refused(string words, params string[] entries) =>
        Assert.Contains(words, Assert.Throws<ConsensusConfigurationException>(() => Bind(entries)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("Set akka.consensus.skip-commands = [17] on all of them.", "Set Consensus:SkipCommands=17 on all of them.")]
    [InlineData("Start it with akka.consensus.seats.cleared-loss = 3.", "Start it with Consensus:Seats:ClearedLoss=3.")]
    [InlineData("See id-retention, seats.takeover-wait.", "See Consensus:Transactions:IdRetention, Consensus:Seats:TakeoverWait.")]
    [InlineData("Register that service after AddAkka.", "Register that service after AddConsensus.")]
    [InlineData("The metric akka.consensus.transactions.overloaded counts them.", null)]
    [InlineData("The lock 'max-pending' of akka.consensus.maps/flags, in /tmp/data-dir, has --bootstrap-nodes.", null)]
    [InlineData("Run `akka-consensus state-machines skip` in two-phase commit.", null)]
    public void A_message_should_change_only_where_it_names_a_setting(string message, string? expected)
    {
        Assert.Equal(expected ?? message, Names.In(message));
        Assert.Equal(message, SettingNames.OfHocon.In(message));
    }

    private static Config Bind(params string[] entries) =>
        OptionsBinder.Read(new ConfigurationBuilder().AddCommandLine(entries).Build().GetSection("Consensus")).ToHocon().ToConfig();
}
