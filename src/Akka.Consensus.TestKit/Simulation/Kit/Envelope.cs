using Akka.Consensus.Core;
using Akka.Consensus.Core.Authorization;
using Akka.Consensus.Core.Members;

namespace Akka.Consensus.Simulation.Kit;

/// <summary>The receiver of a message: a role of a node, or a client.</summary>
internal interface IRecipient
{
    /// <summary>The process that currently hosts it.</summary>
    Process Process { get; }

    /// <summary>The current incarnation of its process.</summary>
    int ProcessIncarnation { get; }

    /// <summary>Receives a message, if it still can.</summary>
    void Take(Envelope envelope);
}

/// <summary>A message in flight between two processes.</summary>
/// <param name="network">The network that carries it.</param>
/// <param name="from">The number and name of the sending endpoint.</param>
/// <param name="to">The receiver.</param>
/// <param name="sender">The claimed sender.</param>
/// <param name="origin">What the receiver's shell can verify about its origin.</param>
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

    /// <summary>The names of the sending and receiving processes, for display.</summary>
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

/// <summary>A message between two roles of one process. It is lost only if the process or the receiving role stops.</summary>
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
