using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Core;

namespace Akka.Consensus.Transactions.Runtime;

/// <summary>Asks a role of a node that stops, or was removed, to hand over its transactions. The answer is whether it has.</summary>
internal sealed record TransactionHandOver(Role Role) : Event.IDeadLetterSuppression, INoSerializationVerificationNeeded
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromMilliseconds(500);

    /// <param name="group">The <see cref="Group"/>, or an actor that forwards to it.</param>
    /// <param name="mayWait">Whether to ask again.</param>
    /// <returns>Whether the hand-over is complete.</returns>
    public async Task<bool> RunAsync(IActorRef group, Func<bool> mayWait)
    {
        while (mayWait())
        {
            try
            {
                if (await group.Ask<bool>(this, AnswerTimeout).ConfigureAwait(false))
                    return true;
                await Task.Delay(PollInterval).ConfigureAwait(false);
            }
            catch (AskTimeoutException)
            {
                // The role is restarting.
            }
        }

        return false;
    }
}
