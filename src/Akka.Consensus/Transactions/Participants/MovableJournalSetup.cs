using Akka.Actor.Setup;

namespace Akka.Consensus.Transactions;

/// <summary>Lets a test cluster give the participants that move a journal which its nodes share.</summary>
/// <param name="pluginId">Returns the journal's id; null for the application's default.</param>
internal sealed class MovableJournalSetup(Func<string?> pluginId) : Setup
{
    public string? PluginId => pluginId();
}
