using Akka.Consensus.Core;
using Akka.Consensus.Core.Authorization;
using Akka.Consensus.Core.Configuration;

namespace Akka.Consensus.Simulation.Kit;

/// <summary>Whom a message can be for: a role of a node, or a client.</summary>
internal interface IRecipient
{
    /// <summary>The process that it lives in now.</summary>
    Process Process { get; }

    /// <summary>Which life of its process this is.</summary>
    int ProcessIncarnation { get; }

    /// <summary>Takes what has arrived, if it still can.</summary>
    void Take(Envelope envelope);
}

/// <summary>One message on its way from one process to another.</summary>
/// <param name="network">What it travels by.</param>
/// <param name="from">The endpoint that it comes from, and its name.</param>
/// <param name="to">Whom it is for.</param>
/// <param name="sender">Who it says it is from.</param>
/// <param name="origin">What the receiver's shell can tell of where it comes from.</param>
/// <param name="message">The message.</param>
internal sealed class Envelope(Network network, (int Number, string Name) from, IRecipient to, RoleAddress sender, Origin origin,
    IMessage message)
    : ScheduledEvent
{
    private readonly int _incarnation = to.ProcessIncarnation;

    public int From => from.Number;

    public int To { get; } = to.Process.Number;

    public RoleAddress Sender => sender;

    /// <inheritdoc cref="RoleHost.Hops"/>
    public int Hops { get; init; }

    /// <summary>The stamp of the sending node, if it has one.</summary>
    public Stamp? Stamp { get; init; }

    public Origin Origin => origin;

    public IMessage Message => message;

    /// <summary>Where it comes from and where it goes, for people.</summary>
    public (string From, string To) Names => (from.Name, to.Process.Name);

    /// <summary>Whether the process that it was sent to has ended since.</summary>
    public bool IsForAFormerIncarnation => _incarnation != to.ProcessIncarnation;

    public override void Happen()
    {
        if (!network.LetsThrough(this))
            return;
        if (to.Process.IsPaused)
            to.Process.Run(() => to.Take(this));
        else
            to.Take(this);
    }
}

/// <summary>
/// A message between two roles of one process: nothing happens to it, unless the process ends, or the role that it is for.
/// </summary>
internal sealed class LocalEnvelope(RoleHost to, RoleAddress sender, IMessage message) : ScheduledEvent
{
    private readonly int _incarnation = to.Incarnation;

    /// <inheritdoc cref="RoleHost.Hops"/>
    public int Hops { get; init; }

    public Node Node => to.Node;

    public override void Happen()
    {
        if (to.Node.IsPaused)
            to.Node.Run(Take);
        else
            Take();
    }

    private void Take()
    {
        if (_incarnation == to.Incarnation)
            to.Receive(sender, message, Hops);
    }
}
