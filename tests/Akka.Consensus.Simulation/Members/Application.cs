using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Members;

/// <summary>A client process that acts on each tick. The cluster picks the receiver of messages that are addressed to any node.</summary>
internal abstract class Application(MembersCluster cluster, Node node) : IRole
{
    private readonly Effects _own = new();

    public Pace Pace { get; init; } = Pace.Busy;

    protected MembersCluster Cluster => cluster;

    protected World World => cluster.World;

    protected Prng Random => cluster.World.Random;

    protected Node Node => node;

    protected ClientId Id => new(node.Name);

    /// <summary>The last number that was used. Each incarnation has its own range, so late answers do not match.</summary>
    protected long Number { get; set; } = node.Incarnation * 1_000_000L;

    public void Recover(IEvent stored) => throw new InvariantException("a client stores nothing");

    public void Start(TimeSpan now, Effects effects)
    {
    }

    public void Tick(TimeSpan now, Effects effects)
    {
        if (cluster.Membership.IsKnown)
            Act(now, _own);
        Execute(now, effects);
    }

    public void Receive(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
    {
        Take(now, from, message, _own);
        Execute(now, effects);
    }

    protected abstract void Act(TimeSpan now, Effects effects);

    protected abstract void Take(TimeSpan now, RoleAddress from, IMessage message, Effects effects);

    protected abstract void Told(TimeSpan now, IOutcome outcome, Effects effects);

    private void Execute(TimeSpan now, Effects effects)
    {
        for (var i = 0; i < _own.Items.Count; i++)
        {
            var (_, to, message, _, outcome, _) = _own.Items[i];
            if (outcome is not null)
                Told(now, outcome, _own);
            else
                effects.Send(to.Node == LockClient.AnyNode ? to with { Name = cluster.AnyNode().Value } : to, message!);
        }

        _own.Clear();
    }
}

/// <summary>An application with one request at a time.</summary>
internal abstract class Requester(MembersCluster cluster, Node node) : Application(cluster, node)
{
    private readonly RequestClient _requests = new(new ClientSettings());

    /// <summary>The next request; null to wait for a tick.</summary>
    protected abstract RequestTarget? Next();

    protected abstract void Answered(IReply reply);

    protected override void Act(TimeSpan now, Effects effects)
    {
        _requests.Tick(now, effects);
        if (_requests.Count == 0 && Next() is { } next)
            _requests.Ask(now, [next], TimeSpan.FromSeconds(0.7), effects);
    }

    protected override void Take(TimeSpan now, RoleAddress from, IMessage message, Effects effects) =>
        _requests.Receive(from, message, effects);

    protected override void Told(TimeSpan now, IOutcome outcome, Effects effects)
    {
        if (outcome is Replied replied)
            Answered(replied.Reply);
    }
}
