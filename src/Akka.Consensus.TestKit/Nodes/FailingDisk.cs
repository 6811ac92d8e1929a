using Akka.Actor;
using Akka.Consensus.Journal;

namespace Akka.Consensus.TestKit.Nodes;

/// <summary>Makes the writes of a voter's journal fail. Thread-safe.</summary>
internal sealed class FailingDisk : ExtensionIdProvider<FailingDisk>, IExtension
{
    private volatile bool _isFailing;

    /// <summary>The setting that puts it under the journal.</summary>
    public static string Hocon => $"akka.consensus.journal.class = \"{typeof(Plugin).AssemblyQualifiedName}\"";

    public bool IsFailing
    {
        set => _isFailing = value;
    }

    public static FailingDisk Of(ActorSystem system) => system.WithExtension<FailingDisk, FailingDisk>();

    public override FailingDisk CreateExtension(ExtendedActorSystem system) => new();

    private void Check()
    {
        if (_isFailing)
            throw new IOException("The test has injected a disk failure.");
    }

    private sealed class Plugin() : ConsensusJournal(Of(Context.System).Check);
}
