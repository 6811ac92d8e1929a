using Akka.Configuration;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.MultiPaxos;
using static Akka.Consensus.SettingRanges;

namespace Akka.Consensus;

/// <summary>Reads the settings of the cores from the section <c>akka.consensus</c>.</summary>
internal static class CoreSettings
{
    public static GroupSettings OfGroup(Config config) => new()
    {
        Release = ProductVersion.Version,
        ElectionTimeout = Positive(config, "election-timeout"),
        SwapsUnresponsiveVoters = SwapsVoters(config),
        AutoReplaceAfter = SwapsVoters(config) || SettingValues.ParseSwitch(config.GetString("auto-replace-after", "")) == false
            ? null
            : Positive(config, "auto-replace-after"),
        MaxLearners = AtLeast(0, config, "max-learners"),
        MaxBatchBytes = Bytes(config, "max-batch-bytes"),
        MaxInFlightBytes = Bytes(config, "max-in-flight-bytes"),
        MaxSendDelay = config.GetDuration("max-send-delay", Section),
        MaxPendingEntries = AtLeastOne(config, "max-pending"),
        MaxPendingBytes = Bytes(config, "max-pending-bytes"),
        MaxQuestions = AtLeastOne(config, "max-questions"),
        MaxWatches = AtLeastOne(config, "max-watches"),
        OperatorSecret = new AcceptedSecret(LockClientSettings.OperatorTextOf(config.GetString("operator-secret"))),
        SnapshotInterval = AtLeastOne(config, "snapshot-interval"),
        TailEntries = Read("log-tail", () => config.GetInt("log-tail")),
        TrimInterval = AtLeastOne(config, "trim-interval"),
    };

    public static ClientSettings OfClient(Config config) => new()
    {
        SessionTimeToLive = Positive(config, "client.session-ttl"),
        ClockDrift = Read("client.clock-drift", () => config.GetDouble("client.clock-drift")),
        RetryInterval = Positive(config, "client.retry-interval"),
        MaxKeepAliveInterval = Positive(config, "client.max-keep-alive-interval"),
        MinBackoff = Positive(config, "client.min-backoff"),
        MaxBackoff = Positive(config, "client.max-backoff"),
        MaxOperations = AtLeastOne(config, "client.max-operations"),
        FailsEarlyOnHotLock = config.GetSwitch("client.fail-early-on-hot-lock", Section),
        MaxQueries = AtLeastOne(config, "client.max-queries"),
        OperatorSecret = LockClientSettings.OperatorSecretOf(config.GetString("operator-secret")),
    };

    public static CommitSettings OfTransactions(Config config, TimeSpan requestTimeout, AcceptedSecret operatorSecret) => new()
    {
        RetryInterval = Positive(config, "transactions.retry-interval"),
        SuspicionTimeout = Positive(config, "transactions.suspicion-timeout"),
        MaxActive = AtLeastOne(config, "transactions.max-active"),
        MaxWaitingCalls = AtLeastOne(config, "transactions.max-waiting"),
        MaxAttempts = AtLeastOne(config, "transactions.max-concurrent"),
        CommandTimeout = Positive(config, "transactions.command-timeout"),
        IdRetention = Positive(config, "transactions.id-retention"),
        OutcomeRetention = new[] { new CommitSettings().Patience, Positive(config, "transactions.id-retention") }.Max(),
        MaxReceiptBytes = Bytes(config, "transactions.max-id-memory"),
        MaxAnswerDelay = new[] { new CommitSettings().MaxAnswerDelay, requestTimeout / 2 }.Min(),
        OperatorSecret = operatorSecret,
    };

    private static bool SwapsVoters(Config config) =>
        config.GetString("auto-replace-after", "").Equals("auto", StringComparison.OrdinalIgnoreCase);
}
