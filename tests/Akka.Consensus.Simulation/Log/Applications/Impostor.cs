using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Simulation.Log.Applications;

/// <summary>
/// Sends the messages of a malicious client that uses another client's session or name. Session ids and client names are visible to
/// everybody, so it knows everything except the secret.
/// </summary>
internal sealed class Impostor(ClientProcess self, Prng random)
{
    // Higher than any number that a core reaches in a run, so that a checker can tell who sent a number.
    private const long FirstNumber = 1_000_000;

    // Sequence numbers that the victim may be about to use itself.
    private const int SequencesAhead = 40;

    private long _number = FirstNumber;

    /// <summary>Sends a message in the name of another client or of a voter.</summary>
    public void Act()
    {
        if (random.Percent(50))
            ActAsAClient();
        else
            ActAsAVoter();
    }

    /// <summary>Sends a message for the session of a random other client.</summary>
    private void ActAsAClient()
    {
        var victims = self.Cluster.Clients.Where(c => c != self && c.IsUp && c.Session is not null).ToList();
        if (victims.Count == 0)
            return;
        var victim = random.Pick(victims);
        var session = victim.Session!.Value;
        var name = random.Percent(30) ? victim.Id : self.Id;
        ClientMessage message = random.Below(4) switch
        {
            0 => Commands(name, new CloseSession(name, session) { Secret = self.Secret }),
            1 => Commands(name, Request(session, 1L << 60, new Acquire("a", Waits: false))),
            2 => Commands(name, ReleaseOf(session)),
            _ => new KeepAlive(name, session, ++_number, []) { Secret = self.Secret },
        };
        self.Cluster.Send(self, RoleAddress.Proposer(LockClient.AnyNode), message);
    }

    /// <summary>Sends, in the name of a voter's role, a message that would do the most harm if the receiver trusted it.</summary>
    private void ActAsAVoter()
    {
        var (target, named) = (random.Pick(self.Cluster.Voters), random.Pick(self.Cluster.Voters));
        if (target.ProposerCore is not { } leader || target.LearnerCore is not { } learner || target.AcceptorCore is not { } acceptor)
            return;
        var (ballot, beyond) = (leader.Proposer.Ballot, leader.Proposer.Last + 7);
        var (from, to, message) = random.Below(5) switch
        {
            0 =>
                (RoleAddress.Acceptor(named.Id), target.Proposer,
                    new Accepted(ballot, beyond, leader.Proposer.Rounds.Begun, default, default)),
            1 => (RoleAddress.Acceptor(named.Id), target.Learner,
                new Chosen(learner.Applied, learner.Log, [new ExpireSession(new SessionId(1))])),
            2 => (RoleAddress.Proposer(named.Id), target.Acceptor, new Prepare(new Ballot(1L << 60, named.Id))),
            3 => (RoleAddress.Proposer(named.Id), target.Acceptor, new Commit(acceptor.Promised, acceptor.Last, 1, default)),
            _ => (RoleAddress.Acceptor(named.Id), target.Proposer, (IMessage)new Reject(ballot, new Ballot(1L << 60, named.Id))),
        };
        self.Cluster.SendAs((self.Number, self.Name), from, to, message);
    }

    private ClientCommands Commands(ClientId name, Command command) => new(name, [command]) { Secret = self.Secret };

    private SessionRequest ReleaseOf(SessionId session)
    {
        var locks = self.Cluster.Watch.Locks.At(self.Cluster.Watch.Chosen.Last);
        var held = locks.SelectMany(l => l.Value.Holders.Select(h => (Name: l.Key, Claim: h)))
            .FirstOrDefault(h => h.Claim.Owner.Session == session);
        return Request(session, 0, new Release(held.Name ?? "a", held.Claim.Owner.Sequence, held.Claim.Token));
    }

    private SessionRequest Request(SessionId session, long acknowledged, Request body) =>
        new(session, random.Between(1, SequencesAhead), acknowledged, body) { Secret = self.Secret };
}
