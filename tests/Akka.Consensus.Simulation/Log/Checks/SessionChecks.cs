using Akka.Consensus.Core;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Simulation.Checks;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Log.Checks;

/// <summary>L12: a message for a session from any client but its owner has no effect and is not answered.</summary>
internal sealed class SessionsAreTheirClients(Watch watch) : LogChecker(watch)
{
    private readonly Dictionary<SessionId, ClientProcess> _owners = [];
    private readonly HashSet<(SessionId Session, long Number)> _foreign = [];

    public override string Id => "L12";

    public override void Sent(ClientProcess from, IMessage message)
    {
        if (message is KeepAlive alive && _owners.TryGetValue(alive.Session, out var owner) && owner.Id != from.Id)
            _foreign.Add((alive.Session, alive.Number));
    }

    public override void SentByAttacker(IMessage message)
    {
        // The session's own client never reaches such a number.
        if (message is KeepAlive { Number: > 1_000_000 } alive && _owners.ContainsKey(alive.Session))
            _foreign.Add((alive.Session, alive.Number));
    }

    public override void Sent(RoleHost from, RoleAddress to, IMessage message)
    {
        if (message is KeepAliveAnswer answer && _foreign.Contains((answer.Session, answer.Number)))
            throw Broken($"{from.Node.Id} acknowledges to {to} the keep-alive {answer.Number} of session {answer.Session}, which is "
                + "another's");
    }

    public override void Chosen(LockStep step)
    {
        if (step.Command is OpenSession open && Cluster.Clients.FirstOrDefault(c => IsTheirs(c, open.Secret)) is { } opener)
            _owners[new SessionId(step.Index.Value)] = opener;
        var (session, shown) = step.Command switch
        {
            CloseSession close => (close.Session, close.Secret),
            SessionRequest request => (request.Session, request.Secret),
            _ => default,
        };
        if (!_owners.TryGetValue(session, out var owner) || IsTheirs(owner, shown))
            return;
        World.Probes.Hit(LogProbe.AnothersSessionWasLeftAlone);
        if (step.Ended is not null || step.Answers.Count > 0 || !Same(step))
            throw Broken($"{step.Index} {step.Command} was carried out; the session is {owner.Id}'s, who did not ask for it");
    }

    private static bool IsTheirs(ClientProcess client, ClientSecret secret) =>
        client.Secret.High == secret.High && client.Secret.Low == secret.Low;

    private static bool Same(LockStep step) =>
        step.Before.Count == step.After.Count && step.Before.All(b => step.After.TryGetValue(b.Key, out var after)
        && after.Holders.SequenceEqual(b.Value.Holders) && after.Waiting.SequenceEqual(b.Value.Waiting));
}
