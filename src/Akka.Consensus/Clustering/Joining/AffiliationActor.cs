using Akka.Actor;
using Akka.Consensus.Core.Downing;

namespace Akka.Consensus.Clustering.Joining;

/// <summary>
/// Reports the <see cref="Affiliation"/> of this process to others. A cluster role could not do that: it is fixed before the group is
/// known, and is visible only after a join. The path and the texts are part of the protocol between versions.
/// </summary>
internal sealed class AffiliationActor(Func<Affiliation> own) : UntypedActor
{
    public const string Name = "consensus-affiliation";

    private const string Question = "affiliation";

    /// <summary>How long a request waits. It may have to open a connection.</summary>
    public static TimeSpan Patience { get; } = TimeSpan.FromSeconds(5);

    /// <summary>Asks the process at an address. One without this actor responds without an affiliation, and logs nothing.</summary>
    public static async Task<(bool HasResponded, Affiliation? Affiliation)> AskAsync(ExtendedActorSystem system, Address address)
    {
        var identity = await IdentifyAsync(system, new RootActorPath(address) / "system" / Name).ConfigureAwait(false);
        if (identity?.Subject is not { } actor)
            return (identity is not null, null);
        return await TryAskAsync(actor, Question).ConfigureAwait(false) is string text ? (true, Affiliation.Parse(text)) : (false, null);
    }

    /// <summary>Uses a reference, because untrusted mode would drop a selection.</summary>
    /// <returns>Null if no response arrives in time.</returns>
    public static async Task<ActorIdentity?> IdentifyAsync(ExtendedActorSystem system, ActorPath path)
    {
        var response = await TryAskAsync(system.Provider.ResolveActorRef(path), new Identify(0)).ConfigureAwait(false);

        // If Akka cannot connect, this process's own dead letters respond with Nobody. A process that lacks the actor responds with null.
        return response is ActorIdentity { Subject: not Nobody } identity ? identity : null;
    }

    protected override void OnReceive(object message)
    {
        if (message is Question)
            Sender.Tell(own().ToText());
        else
            Unhandled(message);
    }

    private static async Task<object?> TryAskAsync(IActorRef actor, object question)
    {
        var response = actor.Ask(question, Patience);
        await ((Task)response).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return response.IsCompletedSuccessfully ? await response.ConfigureAwait(false) : null;
    }
}
