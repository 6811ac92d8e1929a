using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.PaxosCommit;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Simulation.Transactions;

/// <summary>
/// A malicious process that may act as a participant and as a client. It forges transactions in which it is the only participant, with
/// serial numbers that their coordinators never issued, and sends them to voters. It acknowledges every decision.
/// </summary>
internal sealed class Attacker(RoleAddress self, TransactionsPlan plan, Func<bool> isAtIt, Prng random) : IRole
{
    /// <summary>The name of its node and of all its identities.</summary>
    public const string Name = "stranger";

    private static readonly long[] Serials = [1L << 60, (1L << 60) - 1, 1L << 40, 1_000_000_000];

    /// <summary>The addresses of all its identities.</summary>
    public static IReadOnlyList<RoleAddress> Addresses { get; } = [new(Role.Participant, Name), RoleAddress.Client(new ClientId(Name))];

    /// <summary>Whether the attacker has forged a transaction.</summary>
    public static bool HasInvented(Transaction transaction) => transaction.Participants is [Name];

    public Pace Pace => Pace.Busy;

    public void Recover(IEvent stored) => throw new InvariantException("an attacker stores nothing");

    public void Start(TimeSpan now, Effects effects)
    {
    }

    public void Tick(TimeSpan now, Effects effects)
    {
        if (!isAtIt())
            return;
        var (transaction, vote) = (Invent(), random.Pick([Vote.Yes, Vote.No, Vote.ReadOnly]));
        foreach (var node in plan.NodeIds)
        {
            if (self.Role == Role.Client)
                effects.Send(new RoleAddress(Role.Coordinator, node.Value),
                    new Ask(new ClientId(Name), random.Between(1, 1000), transaction));
            else if (transaction.Protocol == CommitProtocol.PaxosCommit && random.Percent(50))
                effects.Send(new RoleAddress(Role.CommitAcceptor, node.Value), new ProposeVote(transaction, vote, "why not"));
            else
                effects.Send(new RoleAddress(Role.Coordinator, node.Value), Claim(transaction, vote));
        }
    }

    public void Receive(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
    {
        if (message is Decide decide && self.Role == Role.Participant)
            effects.Send(from, new Acknowledged(decide.Transaction, decide.Decision));
    }

    private Transaction Invent() => new(new TransactionId($"invented {random.Between(1, 3)}"), random.Between(1, long.MaxValue),
        plan.Protocol, random.Pick(plan.NodeIds), [Name], plan.Protocol == CommitProtocol.PaxosCommit ? [.. plan.Acceptors] : [],
        random.Pick(Serials));

    private IMessage Claim(Transaction transaction, Vote vote) => random.Between(0, 4) switch
    {
        0 => new Voted(transaction, vote, "why not"),
        1 => new Acknowledged(transaction, random.Pick([Decision.Commit, Decision.Abort])),
        2 => new Unknown(transaction),
        _ => new NeedDecision(transaction),
    };
}
