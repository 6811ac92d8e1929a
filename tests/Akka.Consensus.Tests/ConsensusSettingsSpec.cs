using System.Globalization;
using System.Reflection;
using System.Text.RegularExpressions;
using Akka.Configuration;
using Xunit;

namespace Akka.Consensus.Tests;

/// <summary>Invalid configuration is rejected with an error that names the key and the remedy.</summary>
public sealed partial class ConsensusSettingsSpec
{
    [Fact(DisplayName = "The defaults should be usable")]
    public void The_defaults_should_be_usable()
    {
        var settings = Create("");

        Assert.Equal("default", settings.Group);
        Assert.Equal(TimeSpan.FromSeconds(10), settings.Client.SessionTimeToLive);
        Assert.Equal(64 * 1024, settings.Limits.MaxBatchBytes);
    }

    [Fact(DisplayName = "A client without an ActorSystem should have the defaults of reference.conf")]
    public void The_defaults_in_code_should_be_those_of_the_file() => Assert.Equal(Create("").ForLocks, new LockClientSettings());

    [Theory(DisplayName = "An invalid setting should be rejected with an error that names its key")]
    [InlineData("election-time = 2s", "election-time")]
    [InlineData("client.sesion-ttl = 2s", "client.sesion-ttl")]
    [InlineData("members = [a, b, a]", "members")]
    [InlineData("election-timeout = 200ms", "election-timeout")]
    [InlineData("max-send-delay = 1s", "max-send-delay")]
    [InlineData("election-timeout = soon", "election-timeout")]
    [InlineData("data-dir = \"\"", "data-dir")]
    [InlineData("client.session-ttl = 10ms", "client.session-ttl")]
    [InlineData("client.clock-drift = 2", "client.clock-drift")]
    [InlineData("client.contact-points = [\"127.0.0.1:4053\"]", "client.contact-points")]
    [InlineData("max-batch-bytes = 0", "max-batch-bytes")]
    [InlineData("max-pending = 0", "max-pending")]
    [InlineData("transactions.prune-events-after = on", "transactions.prune-events-after")]
    [InlineData("transactions.prune-events-after = 23h", "transactions.prune-events-after")]
    [InlineData("transactions.prune-events-after = 366d", "transactions.prune-events-after")]
    [InlineData("hand-over-timeout = 0s", "hand-over-timeout")]
    [InlineData("client.max-operations = 0", "client.max-operations")]
    [InlineData("client.max-backoff = 1ms", "client.max-backoff")]
    [InlineData("client.min-backoff = 0", "client.min-backoff")]
    [InlineData("client.tick-interval = soon", "client.tick-interval")]
    [InlineData("client.clock-drift = much", "client.clock-drift")]
    [InlineData("transactions.retry-interval = 0", "transactions.retry-interval")]
    [InlineData("transactions.snapshot-interval = 0", "transactions.snapshot-interval")]
    [InlineData("restart.min-backoff = 0", "restart.min-backoff")]
    [InlineData("journal.store = tape", "journal.store")]
    [InlineData("client.request-timeout = 2d", "client.request-timeout")]
    [InlineData("restart.max-backoff = 25h", "restart.max-backoff")]
    [InlineData("election-timeout = 106751991167300d", "election-timeout")]
    [InlineData("max-batch-bytes = 2g", "max-batch-bytes")]
    [InlineData("max-pending = 99999999999", "max-pending")]
    [InlineData("log-tail = 99999999999", "log-tail")]
    [InlineData("client.clock-drift = NaN", "client.clock-drift")]
    public void A_mistake_should_be_refused(string mistake, string key)
    {
        var refusal = Assert.Throws<ConsensusConfigurationException>(() => Create(mistake));

        Assert.Contains($"akka.consensus.{key}", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_frame_that_is_smaller_than_the_largest_message_should_be_refused()
    {
        var small = ConfigurationFactory
            .ParseString("akka.remote.dot-netty.tcp.maximum-frame-size = 32000b, akka.consensus.max-batch-bytes = 15000");

        var refusal = Assert.Throws<ConsensusConfigurationException>(
            () => ConsensusSettings.Create(small.WithFallback(Consensus.DefaultConfig())));

        Assert.Contains("at least 128000b", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_data_folder_should_be_allowed_a_long_path() =>
        Assert.Equal(200, Create($"data-dir = {new string('d', 200)}").DataDirectory.Length);

    // Keys that other components read: the Akka.Persistence plugins, the dispatchers and the transport.
    private static readonly string[] OfOthers = ["journal.", "snapshot-store.", "dispatcher.", "state-dispatcher.",
        "transaction-dispatcher.", "tls.", "allow-plaintext"];

    /// <summary>The keys of all numbers, durations and switches in reference.conf that these settings read.</summary>
    private static readonly string[] Known =
    [
        .. Leaves(Consensus.DefaultConfig().GetConfig("akka.consensus").Root.GetObject(), "")
            .Where(k => !OfOthers.Any(o => k.StartsWith(o, StringComparison.Ordinal)) && Another(Reference(k)) is not null),
    ];

    public static TheoryData<string> Keys => [.. Known];

    [Theory(DisplayName = "Every key should be read: changing its value changes the settings")]
    [MemberData(nameof(Keys))]
    public void Every_key_should_be_read(string key)
    {
        var another = key switch
        {
            "auto-replace-after" => "10m",
            "transactions.prune-events-after" => "7d",
            "voters" or "max-voters" or "max-learners" or "seats.cleared-loss" => "7",
            "client-only" => "on, in-database = on",
            _ => Another(Reference(key)),
        };
        var (usual, changed) = (Everything(Create(key == "client-only" ? "in-database = on" : "")),
            Everything(Create($"{key} = {another}")));

        Assert.NotEqual(usual, changed);
    }

    public static TheoryData<string> Durations => [.. Known.Where(k => Duration().IsMatch(Reference(k)))];

    [Theory(DisplayName = "A duration that is too long for a timer should be rejected with an error that names its key")]
    [MemberData(nameof(Durations))]
    public void A_duration_that_is_too_long_should_be_refused(string key)
    {
        var refusal = Assert.Throws<ConsensusConfigurationException>(() => Create($"{key} = 10000d"));

        Assert.Contains($"akka.consensus.{key} ", refusal.Message, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "The list of tested keys should contain known keys and have a plausible size")]
    public void The_keys_should_be_those_that_there_are()
    {
        Assert.Contains("election-timeout", Known);
        Assert.Contains("transactions.max-active", Known);
        Assert.InRange(Known.Length, 25, 100);
        Assert.InRange(Durations.Count, 15, Known.Length);
    }

    [Theory]
    [InlineData("election-time")]
    [InlineData("seats.session-ttl")]
    [InlineData("\"client.session-ttl\"")]
    public void An_unknown_key_should_be_refused_by_its_name(string key)
    {
        var refusal = Assert.Throws<ConsensusConfigurationException>(() => Create($"{key} = 2s"));

        Assert.StartsWith($"akka.consensus.{key} is not a setting.", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_key_that_Akka_Persistence_reads_should_be_accepted() =>
        Assert.Equal(Everything(Create("")), Everything(Create("journal.replay-filter.window-size = 50")));

    [GeneratedRegex(@"^[\d.]+(ms|s|m|h|d)$")]
    private static partial Regex Duration();

    private static IEnumerable<string> Leaves(Akka.Configuration.Hocon.HoconObject node, string path) => node.Items.SelectMany(item =>
        item.Value.IsObject() ? Leaves(item.Value.GetObject(), $"{path}{item.Key}.") : [path + item.Key]);

    private static string Reference(string key) => Consensus.DefaultConfig().GetString($"akka.consensus.{key}", "") ?? "";

    /// <summary>Returns a number multiplied by 1.5, or a switch inverted; null for any other value.</summary>
    private static string? Another(string value)
    {
        if (value is "on" or "off")
            return value == "on" ? "off" : "on";
        var digits = value.TakeWhile(c => char.IsAsciiDigit(c) || c == '.').Count();
        if (digits == 0 || !double.TryParse(value[..digits], CultureInfo.InvariantCulture, out var number))
            return null;
        var unit = value[digits..].Trim();
        return unit == "s" ? $"{number * 1500}ms" : string.Create(CultureInfo.InvariantCulture, $"{number * 1.5:0.###}{unit}");
    }

    private static string Everything(ConsensusSettings settings) => string.Join('\n', typeof(ConsensusSettings)
        .GetProperties(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
            .Select(p => $"{p.Name}: {p.GetValue(settings)}"));

    private static ConsensusSettings Create(string own) => ConsensusSettings.Create(
        ConfigurationFactory.ParseString("akka.consensus {\n" + own + "\n}").WithFallback(Consensus.DefaultConfig()));
}
