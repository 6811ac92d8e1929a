using Akka.Consensus.Core;
using Akka.Consensus.Core.Election;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Members;

/// <summary>Loses single messages of one node, and delays others by seconds. See <see cref="Network.Interference"/>.</summary>
internal static class Interference
{
    private const long LongestDelay = 8 * Schedule.Second;

    /// <summary>Kinds of requests, each with its answers.</summary>
    public static IReadOnlyList<Func<IMessage, bool>> Exchanges { get; } =
    [
        message => message is Heartbeat or HeartbeatReply,
        message => message is Prepare or Promise or Accept or Accepted or Commit,
        message => message is GetAcceptedBallot or AcceptedBallot,
        _ => true,
    ];

    /// <summary>Most messages arrive as usual.</summary>
    public static Func<Envelope, long?> Noise(Node node, Prng random)
    {
        var percent = random.Pick([2, 10, 40]);
        return envelope => Concerns(node, envelope) && random.Percent(percent) ? LateOrLost(random, arriving: 50) : null;
    }

    /// <summary>Only some messages of one exchange arrive, so the node can miss for a long time what the others have decided.</summary>
    public static Func<Envelope, long?> Trickle(Node node, Prng random, Func<IMessage, bool> exchange, int percent) =>
        envelope => Concerns(node, envelope) ? LateOrLost(random, exchange(envelope.Message) ? percent : 0) : null;

    private static bool Concerns(Node node, Envelope envelope) => envelope.From == node.Number || envelope.To == node.Number;

    private static long LateOrLost(Prng random, int arriving) =>
        random.Percent(arriving) ? random.Between(1, random.Pick([Schedule.Millisecond, LongestDelay])) : Node.Forever;
}
