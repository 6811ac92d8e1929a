using Akka.Actor;

namespace Akka.Consensus.Actors.Peering;

/// <summary>Asks the members of the Akka cluster that may lack this library, and so understand only Akka's messages.</summary>
internal static class PlainMembers
{
    /// <summary>The members that have responded that they do not run this library.</summary>
    public static async Task<List<Address>> FindAsync(ActorSystem system, TimeSpan patience)
    {
        var guardians = Consensus.Get(system).Peers.MembersWithoutNode.Select(member => new RootActorPath(member) / "system" / "consensus");
        var answers = await IdentifyAsync(system, guardians, patience).ConfigureAwait(false);
        return [.. answers.Where(answer => !answer.Exists).Select(answer => answer.Path.Address)];
    }

    /// <returns>Only the paths for which a response has arrived in time.</returns>
    public static async Task<List<(ActorPath Path, bool Exists)>> IdentifyAsync(ActorSystem system, IEnumerable<ActorPath> paths,
        TimeSpan patience)
    {
        var asked = paths.Select(AskAsync).ToList();
        await ((Task)Task.WhenAll(asked)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return [.. asked.Where(answer => answer.IsCompletedSuccessfully).Select(answer => answer.Result)];

        async Task<(ActorPath, bool)> AskAsync(ActorPath path) => (path,
            await system.ActorSelection(path).Ask(new Identify(0), patience).ConfigureAwait(false) is ActorIdentity { Subject: { } });
    }
}
