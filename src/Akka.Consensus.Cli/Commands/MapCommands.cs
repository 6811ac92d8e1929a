using System.CommandLine;
using Akka.Actor;
using Akka.Consensus.Replication;
using Akka.Consensus.Replication.Copies;
using Akka.Consensus.Replication.Wire;

namespace Akka.Consensus.Cli;

/// <summary><c>map</c>, and what an operator does when the node that serves a replicated map is lost.</summary>
internal static class MapCommands
{
    // The voter itself waits for silent copies.
    private static TimeSpan Patience => 3 * ClusterQuery.Patience;

    private delegate Task<AdminReply> Ask(AdminRequest request);

    public static Command Create()
    {
        var node = new Argument<string>("NODE") { Description = "The voter whose copy becomes the master." };
        var promote = Create("promote", "Promote a slave, or the last backup, to master.",
            (parsed, ask, json) => PrintCopiesAsync(ask(new AdminRequest { Promote = parsed.GetRequiredValue(node) }), json));
        promote.Add(node);
        return new Command("map", "Read, write and watch a replicated map.")
        {
            MapKeyCommands.CreateGet(),
            MapKeyCommands.CreatePut(),
            MapKeyCommands.CreateRemove(),
            MapKeyCommands.CreateList(),
            MapKeyCommands.CreateWatch(),
            Create("copies", "Show which copy serves, and each copy's position.", (_, ask, json) => PrintCopiesAsync(ask(new()), json)),
            promote,
            Create("discarded", "List acknowledged writes that are no longer in the map.", (_, ask, json) => PrintWritesAsync(ask, json)),
        };
    }

    private static Command Create(string verb, string description, Func<ParseResult, Ask, bool, Task> run)
    {
        var map = new Argument<string>("MAP") { Description = "The map's name in akka.consensus.maps." };
        var json = ClusterQuery.JsonOption();
        var command = new Command(verb, description) { map, json };
        var access = AccessOptions.Of(command);
        command.SetAction(parsed => ClusterQuery.AskAsync(access.From(parsed), async (connection, stop) =>
        {
            await run(parsed, await ConnectAsync(connection, parsed.GetRequiredValue(map), stop), parsed.GetValue(json));
            return ExitCodes.Success;
        }));
        return command;
    }

    private static async Task<Ask> ConnectAsync(ClusterConnection connection, string map, CancellationToken stop)
    {
        var system = (ExtendedActorSystem)connection.System;
        system.Settings.InjectTopLevelFallback(OtherStrategies.DefaultConfig());
        var status = await connection.Locks.GetStatusAsync(ClusterQuery.Patience, stop);
        var voter = status.Members.Single(m => m.Id == status.AnsweredBy);
        var admin = system.Provider.ResolveActorRef($"{voter.Address}/system/{MapAdmin.Name}");
        return async request =>
        {
            request.Map = map;
            (request.SecretHigh, request.SecretLow) = Consensus.Get(system).Settings.Client.OperatorSecret;
            try
            {
                var reply = await admin.Ask<AdminReply>(request, Patience, stop);
                return reply.Error.Length == 0
                    ? reply
                    : throw new CliException($"{reply.Error.TrimEnd('.')}.",
                        reply.IsUnavailable ? ExitCodes.Unavailable : ExitCodes.Failure);
            }
            catch (AskTimeoutException)
            {
                throw new CliException($"{voter.Id} did not respond. Check that it has akka.consensus.maps, and that this host can reach "
                    + $"it at {voter.Address}. This command does not work through a tunnel.", ExitCodes.Unavailable);
            }
        };
    }

    private static async Task PrintCopiesAsync(Task<AdminReply> reply, bool json)
    {
        var copies = (await reply).Copies
            .Select(c => new CopyJson(c.Node, c.Status is null ? "silent" : c.Status.Serves ? "serves" : "follows", c.Status?.Position))
            .ToList();
        if (json)
            Terminal.Out.Line(Json.Text(new CopiesJson(copies)));
        else
            TextTable.Write(Terminal.Out,
                [["NODE", "STATE", "POSITION"], .. copies.Select(c => new[] { c.Node, c.State, $"{c.Position}" })]);
    }

    private static async Task PrintWritesAsync(Ask ask, bool json)
    {
        var writes = new List<DiscardedJson>();
        DiscardedPage page;
        do
        {
            var after = writes is [.., var last] ? new DiscardedRequest { AfterKey = last.Key, AfterVersion = last.Version } : new();
            page = (await ask(new AdminRequest { ListDiscarded = after })).Discarded;
            writes.AddRange(page.Discarded.Select(
                d => new DiscardedJson(d.Entry.Key, d.Entry.Version, d.Node, [.. d.Entry.Value], d.Entry.IsRemoved)));
        }
        while (!page.IsLast);

        if (json)
        {
            Terminal.Out.Line(Json.Text(new DiscardedListJson(writes.Count, writes)));
            return;
        }

        var rows = writes.Select(w => new[] { w.Key, $"{w.Version}", w.Node, w.IsRemoval ? "removed" : $"{w.Value.Length}" });
        TextTable.Write(Terminal.Out, [["KEY", "VERSION", "NODE", "BYTES"], .. rows]);
        Terminal.Out.Line($"Count: {writes.Count} writes");
    }
}
