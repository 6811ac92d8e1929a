namespace Akka.Consensus.Core.Driver;

/// <summary>The storage, the network and the timers of a <see cref="RoleDriver"/>. No method may wait, or call the driver back.</summary>
internal interface IRoleHost
{
    /// <summary>Writes an event after all earlier ones, and later calls <see cref="RoleDriver.Written"/>, or stops the role.</summary>
    void Append(IEvent change);

    /// <summary>Stores a snapshot, and later calls <see cref="RoleDriver.Saved"/>.</summary>
    void Save(Snapshot snapshot);

    /// <summary>Runs a deletion of replaced rows as soon as the storage allows it, unless the role stops first.</summary>
    void ScheduleDeletion(Action delete);

    void Send(RoleAddress to, IMessage message);

    /// <inheritdoc cref="EffectKind.Tell"/>
    void Tell(IOutcome outcome);

    /// <inheritdoc cref="EffectKind.Offload"/>
    void Run(Job job);

    /// <inheritdoc cref="EffectKind.Remind"/>
    void Remind(Reminder reminder);
}
