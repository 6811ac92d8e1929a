namespace Akka.Consensus.Core;

/// <summary>A message between cores, or between a core and a client.</summary>
internal interface IMessage;

/// <summary>Something that a core must remember after a crash.</summary>
internal interface IEvent;

/// <summary>An event that replaces all earlier ones. They may be deleted once it is durable.</summary>
internal interface ICheckpoint : IEvent;

/// <summary>
/// An event that is not worth a sync of its own. The shell may postpone it until the next event, the next message that waits for the disk,
/// or the next tick. For the core that is the same as a slow disk.
/// </summary>
internal interface ICleanup : IEvent;

/// <summary>The result of an operation that an application has requested from its client core.</summary>
internal interface IOutcome;

/// <summary>What the shell must do for an effect.</summary>
internal enum EffectKind
{
    /// <summary>Make the event durable.</summary>
    Persist,

    /// <summary>Send the message. It need not wait for any event.</summary>
    Send,

    /// <summary>Send the message when all earlier events are durable.</summary>
    SendWhenDurable,

    /// <summary>Tell the outcome to the application.</summary>
    Tell,

    /// <summary>Tell the outcome to the application when all earlier events are durable.</summary>
    TellWhenDurable,

    /// <summary>Make the snapshot durable in place of the previous one, and report the result with <see cref="SnapshotSaved"/>.</summary>
    Save,

    /// <summary>Run the <see cref="Job"/> on another thread, and give its result to the same core, unless that has ended.</summary>
    Offload,

    /// <summary>Give the message to the same core after a delay, unless that has ended. It may replace an equal one that waits.</summary>
    Remind,
}

/// <summary>Work that may take any time, or never end. It shares nothing with its core that either of them changes meanwhile.</summary>
internal sealed record Job(Func<IMessage> Run) : IMessage;

/// <summary>A message that a core sends to itself, for a time that is much shorter than a tick.</summary>
internal sealed record Reminder(TimeSpan Delay, IMessage Message) : IMessage;

/// <summary>One action for the shell. Which fields are used depends on <paramref name="Kind"/>.</summary>
internal readonly record struct Effect(EffectKind Kind, RoleAddress To = default, IMessage? Message = null, IEvent? Event = null,
    IOutcome? Outcome = null, Snapshot? Snapshot = null);

/// <summary>
/// The actions that a core requests from its shell, in order. The core's own state changes at once: only the messages that depend on the
/// disk wait for it. Not thread-safe: a buffer belongs to one shell, which clears it after every call.
/// </summary>
internal sealed class Effects
{
    private readonly List<Effect> _items = [];

    /// <summary>The effects since the last <see cref="Clear"/>, in the order in which they must be carried out.</summary>
    public IReadOnlyList<Effect> Items => _items;

    /// <summary>Makes an event durable.</summary>
    public void Persist(IEvent change) => _items.Add(new Effect(EffectKind.Persist, Event: change));

    /// <summary>Sends a message. It need not wait for any event.</summary>
    public void Send(RoleAddress to, IMessage message) => _items.Add(new Effect(EffectKind.Send, to, message));

    /// <summary>Sends a message when all earlier events are durable.</summary>
    public void SendWhenDurable(RoleAddress to, IMessage message) => _items.Add(new Effect(EffectKind.SendWhenDurable, to, message));

    /// <summary>Tells an outcome to the application.</summary>
    public void Tell(IOutcome outcome) => _items.Add(new Effect(EffectKind.Tell, Outcome: outcome));

    /// <summary>Tells an outcome to the application when all earlier events are durable.</summary>
    public void TellWhenDurable(IOutcome outcome) => _items.Add(new Effect(EffectKind.TellWhenDurable, Outcome: outcome));

    /// <summary>Makes a snapshot durable.</summary>
    public void Save(Snapshot snapshot) => _items.Add(new Effect(EffectKind.Save, Snapshot: snapshot));

    /// <summary>Runs a <see cref="Job"/>.</summary>
    public void Offload(Func<IMessage> job) => _items.Add(new Effect(EffectKind.Offload, Message: new Job(job)));

    /// <summary>Sets a <see cref="Reminder"/>.</summary>
    public void Remind(TimeSpan delay, IMessage message) =>
        _items.Add(new Effect(EffectKind.Remind, Message: new Reminder(delay, message)));

    /// <summary>Adds an effect from another buffer.</summary>
    public void Add(in Effect effect) => _items.Add(effect);

    /// <summary>Removes the effects, after they have been carried out.</summary>
    public void Clear() => _items.Clear();
}
