using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Maps;
using Akka.Consensus.Replication.Wire;

namespace Akka.Consensus.Replication.Copies;

/// <summary>Serves <c>akka-consensus map</c> on a voter, one request at a time.</summary>
/// <param name="find">Finds a map by its name.</param>
/// <param name="secret">What an operator must show; none if every client may.</param>
internal sealed class MapAdmin(Func<string, IReplicatedMap> find, AcceptedSecret secret) : UntypedActor
{
    /// <summary>The actor's name below <c>/system</c>.</summary>
    public const string Name = "consensus-maps-admin";

    private Task<AdminReply>? _running;

    protected override void OnReceive(object message)
    {
        if (message is not AdminRequest request)
            Unhandled(message);
        else if (new ClientSecret(request.SecretHigh, request.SecretLow) is var shown && !secret.Permits(shown))
            Sender.Tell(new AdminReply
            {
                Error = $"This operation requires the operator secret. {AcceptedSecret.Remedy(shown)}",
            });
        else if (_running is { IsCompleted: false })
            Sender.Tell(new AdminReply { Error = "Another operator's request is in progress. Try again.", IsUnavailable = true });
        else
            (_running = AnswerAsync(request)).PipeTo(Sender, failure: ReplyOf);
    }

    private static AdminReply ReplyOf(Exception failure) =>
        new() { Error = failure.Message.Split(" (Parameter", 2)[0], IsUnavailable = failure is TimeoutException };

    private async Task<AdminReply> AnswerAsync(AdminRequest request)
    {
        var map = find(request.Map);
        if (request.ListDiscarded is { } page)
        {
            var writes = await map.ListDiscardedAsync().ConfigureAwait(false);
            var all = writes.Select(w => new Discarded
            {
                Node = w.Node,
                Entry = new Entry { Key = w.Key, Value = Bytes.Wrap(w.Value), Version = w.Version, IsRemoved = w.IsRemoval },
            });
            return new AdminReply { Discarded = DiscardedPages.Next(all, page) };
        }

        if (request.HasPromote)
            await map.PromoteAsync(request.Promote).ConfigureAwait(false);
        var reply = new AdminReply();
        foreach (var (node, isSilent, serves, position) in await map.ListCopiesAsync().ConfigureAwait(false))
            reply.Copies.Add(new AdminCopy { Node = node, Status = isSilent ? null : new() { Serves = serves, Position = position } });
        return reply;
    }
}
