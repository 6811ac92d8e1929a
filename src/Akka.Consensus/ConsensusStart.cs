using Akka.Actor;

namespace Akka.Consensus;

/// <summary>
/// Reports when the application has started <see cref="Consensus"/>. Akka's <c>HasExtension</c> is already true while the journal is being
/// opened, and a caller that then gets the extension blocks a thread of the pool. Thread-safe.
/// </summary>
internal sealed class ConsensusStart : IExtension
{
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes when the start has succeeded or failed. Never fails.</summary>
    public Task Ended => _ended.Task;

    public static ConsensusStart Of(ActorSystem system) => SystemExtension<ConsensusStart>.Of(system, _ => new());

    public static Consensus Run(ExtendedActorSystem system)
    {
        try
        {
            return SettingNames.Of(system).Run(() => new Consensus(system));
        }
        finally
        {
            Of(system)._ended.TrySetResult();
        }
    }
}
