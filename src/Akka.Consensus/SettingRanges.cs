using Akka.Configuration;

namespace Akka.Consensus;

/// <summary>Reads values below <c>akka.consensus</c>, and refuses those outside their range.</summary>
internal static class SettingRanges
{
    public const string Section = "akka.consensus.";

    // The sum of two such sizes fits into 32 bits.
    public const int MaxBytes = 1024 * 1024 * 1024;

    public static TimeSpan Positive(Config config, string key)
    {
        var value = config.GetDuration(key, Section);
        if (value <= TimeSpan.Zero)
            throw new ConsensusConfigurationException($"{Section}{key} must be greater than zero.");
        return value <= Durations.Day
            ? value : throw new ConsensusConfigurationException($"{Section}{key} must not be longer than a day.");
    }

    public static TimeSpan? Retention(Config config, string key)
    {
        if (SettingValues.ParseSwitch(config.GetString(key, "off") ?? "") == false)
            return null;
        var value = config.GetDuration(key, Section);
        return value >= Durations.Day && value <= 365 * Durations.Day
            ? value : throw new ConsensusConfigurationException($"{Section}{key} must be off, or from 1d to 365d.");
    }

    public static int AtLeastOne(Config config, string key) => AtLeast(1, config, key);

    public static int AtLeast(int least, Config config, string key)
    {
        var value = Read(key, () => Short(config, key).GetInt(key));
        return value >= least ? value : throw new ConsensusConfigurationException($"{Section}{key} must be at least {least}.");
    }

    public static int Bytes(Config config, string key)
    {
        var value = Read(key, () => Short(config, key).GetByteSize(key, null)) ?? 0;
        return value is > 0 and <= MaxBytes
            ? (int)value
            : throw new ConsensusConfigurationException($"akka.consensus.{key} must be a size such as 64k, and at most 1g.");
    }

    /// <summary>An environment variable is a single text. That counts both as one item, and as items between commas.</summary>
    public static IList<string> Texts(Config config, string key) => config.GetValue(key)?.IsString() == true
        ? [config.GetString(key), .. config.GetString(key).Split(',', StringSplitOptions.TrimEntries)]
        : Read(key, () => config.GetStringList(key, []));

    public static T Read<T>(string key, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception unreadable) when (unreadable is FormatException or OverflowException or ConfigurationException)
        {
            throw new ConsensusConfigurationException($"{Section}{key} cannot be read: {unreadable.Message}");
        }
    }

    /// <summary>The error of a number's parser would quote a secret that was put there by mistake.</summary>
    private static Config Short(Config config, string key) =>
        config.GetString(key)?.Length >= Security.SecretText.MinLength ? throw new FormatException("It is too long for a number.") : config;
}
