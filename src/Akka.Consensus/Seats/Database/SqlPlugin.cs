using Akka.Configuration;

namespace Akka.Consensus.Seats.Database;

/// <summary>Loads Akka.Persistence.Sql by name, so that only the applications that use it need it.</summary>
internal static class SqlPlugin
{
    public const string Name = "Akka.Persistence.Sql";

    private const string ExtensionClass = $"{Name}.SqlPersistence, {Name}";

    /// <exception cref="ConsensusConfigurationException">The plugin is missing.</exception>
    public static Version Version => Extension.Assembly.GetName().Version!;

    public static bool IsPresent => Type.GetType(ExtensionClass) is not null;

    private static Type Extension => Type.GetType(ExtensionClass)
        ?? throw new ConsensusConfigurationException($"{Name} is missing. Reference its package in your application.");

    /// <inheritdoc cref="Version" path="/exception"/>
    public static Config DefaultsOf(bool isJournal) =>
        (Config)Extension.GetField(isJournal ? "DefaultJournalConfiguration" : "DefaultSnapshotConfiguration")!.GetValue(null)!;
}
