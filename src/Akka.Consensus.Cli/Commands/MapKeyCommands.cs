using System.CommandLine;
using System.Globalization;
using Akka.Consensus.Replication;
using Akka.Consensus.Replication.Paxos;

namespace Akka.Consensus.Cli;

/// <summary><c>map get</c>, <c>put</c>, <c>remove</c>, <c>list</c> and <c>watch</c>: a Paxos map, as any client outside uses it.</summary>
internal static class MapKeyCommands
{
    // A longer key shifts the rest of its row, because rows that are already printed cannot be realigned.
    private static readonly int[] WatchWidths = [8, 7, 24, 0];

    private delegate Task<int> Run(ParseResult parsed, PaxosMap map, bool json, CancellationToken stop);

    public static Command CreateGet()
    {
        var key = KeyArgument();
        return Create("get", "Print the value of a key.", [key], [],
            (parsed, map, json, stop) => GetAsync(map, parsed.GetRequiredValue(key), json, stop));
    }

    public static Command CreatePut()
    {
        var (key, expected) = (KeyArgument(), VersionOption("--if-version", "Only if the key has this version; 0 if it must be absent."));
        var value = new Argument<string>("VALUE") { Description = $"The value. {StoredValue.ArgumentHelp}" };
        var base64 = new Option<bool>("--base64") { Description = "VALUE is the bytes in Base64." };
        return Create("put", "Write the value of a key, and print its version.", [key, value], [expected, base64],
            (parsed, map, json, stop) => PutAsync(map, parsed.GetRequiredValue(key),
                StoredValue.Read(parsed.GetRequiredValue(value), parsed.GetValue(base64)), parsed.GetValue(expected), json, stop));
    }

    public static Command CreateRemove()
    {
        var (key, expected) = (KeyArgument(), VersionOption("--if-version", "Only if the key has this version."));
        return Create("remove", "Remove a key.", [key], [expected],
            (parsed, map, json, stop) => RemoveAsync(map, parsed.GetRequiredValue(key), parsed.GetValue(expected), json, stop));
    }

    public static Command CreateList()
    {
        var prefix = new Argument<string?>("PREFIX") { Description = "Only keys that begin with it.", Arity = ArgumentArity.ZeroOrOne };
        return Create("list", "List keys with their values.", [prefix], [],
            (parsed, map, json, stop) => ListAsync(map, parsed.GetValue(prefix) ?? "", json, stop));
    }

    public static Command CreateWatch()
    {
        var key = new Argument<string?>("KEY") { Description = "The key; without it, all keys.", Arity = ArgumentArity.ZeroOrOne };
        var prefix = new Option<bool>("--prefix") { Description = "All keys that begin with KEY." };
        var after = VersionOption("--after", "Start after this version of the map, instead of the current one.");
        return Create("watch", "Follow the changes of keys, until Ctrl+C.", [key], [prefix, after], async (parsed, map, json, stop) =>
        {
            var changes = parsed.GetValue(key) is { } one && !parsed.GetValue(prefix)
                ? map.WatchAsync(one, parsed.GetValue(after), cancellationToken: stop)
                : map.WatchPrefixAsync(parsed.GetValue(key) ?? "", parsed.GetValue(after), cancellationToken: stop);

            // A watch waits for the cluster without a word, and would hide a wrong address.
            await map.ListAsync(count: 1, cancellationToken: stop);
            return await EndlessOutput.WriteAsync(output => FollowAsync(changes, json, output), stop);
        }, new Option<bool>("--json") { Description = "Print one JSON object per line." });
    }

    private static Argument<string> KeyArgument() => new("KEY") { Description = "The key." };

    private static Option<long?> VersionOption(string name, string description)
    {
        var option = new Option<long?>(name) { Description = description, HelpName = "VERSION" };
        option.Validators.Add(given =>
        {
            if (given.Tokens is [{ Value: ['-', ..] }])
                given.AddError($"{name} must not be negative.");
        });
        return option;
    }

    private static Command Create(string verb, string description, Argument[] arguments, Option[] options, Run run,
        Option<bool>? json = null)
    {
        var name = new Argument<string>("MAP") { Description = "The map's name." };
        var command = new Command(verb, description) { name };
        json ??= ClusterQuery.JsonOption();
        Array.ForEach(arguments, command.Add);
        Array.ForEach([.. options, json], command.Add);
        var access = AccessOptions.Of(command);
        command.SetAction(parsed => ClusterQuery.AskAsync(access.From(parsed), async (IReplicatedLocks locks, CancellationToken stop) =>
        {
            var session = ((ReplicatedLocks)locks).Client;
            var machines = new ReplicatedStateMachines(session, session.Settings.RequestTimeout, version: 1);
            try
            {
                var map = new PaxosMap(machines, MapSettings.Undeclared(parsed.GetRequiredValue(name)), near: null);
                return await run(parsed, map, parsed.GetValue(json), stop);
            }
            catch (ArgumentException wrong)
            {
                throw new CliException(wrong.Message.Split(" (Parameter", 2)[0], ExitCodes.Usage);
            }
            catch (OutcomeUnknownException unknown)
            {
                throw new CliException(unknown.Message, ExitCodes.Unavailable);
            }
            catch (Exception refused) when (refused is MapFullException or ConsensusConfigurationException)
            {
                throw new CliException(refused.Message, ExitCodes.Failure);
            }
        }));
        return command;
    }

    private static async Task<int> GetAsync(PaxosMap map, string key, bool json, CancellationToken stop)
    {
        var (value, version) = await map.GetAsync(key, cancellationToken: stop);
        var found = version == 0 ? new MapEntryJson(key, 0, null, null) : JsonOf(new(key, value, version));
        if (json)
            Terminal.Out.Line(Json.Text(found));
        else if (version > 0)
            Terminal.WriteValue(value.Span);
        return Exit(version > 0 ? null : Differs(key, 0), json);
    }

    private static async Task<int> PutAsync(PaxosMap map, string key, byte[] value, long? expected, bool json, CancellationToken stop)
    {
        var result = expected is { } version
            ? await map.CompareAndSetAsync(key, value, version, cancellationToken: stop)
            : new WriteResult(IsWritten: true, await map.PutAsync(key, value, cancellationToken: stop), Conflict: null);
        if (json)
            Terminal.Out.Line(Json.Text(new MapPutJson(key, result.IsWritten, result.Version)));
        else if (result.IsWritten)
            Terminal.Out.Line($"{result.Version}");
        return Exit(result.IsWritten ? null : Differs(key, result.Version), json);
    }

    private static async Task<int> RemoveAsync(PaxosMap map, string key, long? expected, bool json, CancellationToken stop)
    {
        string? failure;
        if (expected is not { } version)
            failure = await map.RemoveAsync(key, cancellationToken: stop) ? null : Differs(key, 0);
        else if (await map.CompareAndRemoveAsync(key, version, cancellationToken: stop) is { IsWritten: false } conflict)
            failure = Differs(key, conflict.Version);
        else
            failure = version > 0 ? null : Differs(key, 0);
        if (json)
            Terminal.Out.Line(Json.Text(new MapRemoveJson(key, Removed: failure is null)));
        return Exit(failure, json);
    }

    private static async Task<int> ListAsync(PaxosMap map, string prefix, bool json, CancellationToken stop)
    {
        var (entries, version, _) = await map.ListWholeAsync(prefix, stop);
        if (json)
        {
            Terminal.Out.Line(Json.Text(new MapListJson(entries.Count, version, [.. entries.Select(JsonOf)])));
            return ExitCodes.Success;
        }

        List<string[]> rows = [["KEY", "VERSION", "VALUE"]];
        rows.AddRange(entries.Select(string[] (e) => [e.Key, e.Version.ToString(CultureInfo.InvariantCulture), TextOf(e.Value)]));
        TextTable.Write(Terminal.Out, rows);
        Terminal.Out.Line($"Count: {entries.Count} keys");
        return ExitCodes.Success;
    }

    private static async Task FollowAsync(IAsyncEnumerable<MapChange<ReadOnlyMemory<byte>>> changes, bool json, LineWriter output)
    {
        await foreach (var (kind, version, written, removed) in changes)
        {
            if (json)
            {
                var name = kind switch { MapChangeKind.Started => "started", MapChangeKind.Missed => "missed", _ => "changed" };
                output.Line(Json.Text(new MapChangeJson(name, version, [.. written.Select(JsonOf)], removed)));
            }
            else if (kind == MapChangeKind.Changed)
            {
                output.Lines(written.Select(e => Columns.Line([$"{version}", "put", e.Key, TextOf(e.Value)], WatchWidths)));
                output.Lines(removed.Select(key => Columns.Line([$"{version}", "removed", key], WatchWidths)));
            }
            else
            {
                Failures.Warn(kind == MapChangeKind.Started
                    ? $"Watching after version {version}. Press Ctrl+C to stop."
                    : $"Changes up to version {version} may be missing. List the keys again.");
            }
        }
    }

    private static MapEntryJson JsonOf(MapEntry<ReadOnlyMemory<byte>> entry) =>
        new(entry.Key, entry.Version, entry.Value.ToArray(), StoredValue.ExactTextOf(entry.Value.Span));

    private static string TextOf(ReadOnlyMemory<byte> value) => StoredValue.TextOf(value.Span);

    private static string Differs(string key, long version) => version == 0 ? $"{key} is absent." : $"{key} has the version {version}.";

    private static int Exit(string? failure, bool json)
    {
        if (failure is not null && !json)
            Failures.Warn(failure);
        return failure is null ? ExitCodes.Success : ExitCodes.Failure;
    }
}
