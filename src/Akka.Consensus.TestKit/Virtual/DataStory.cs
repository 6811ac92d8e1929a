using System.Text;
using System.Text.Unicode;
using Akka.Consensus.Client;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.SinglePaxos;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Locks.Session;
using Akka.Consensus.Maps;
using Google.Protobuf;

namespace Akka.Consensus.TestKit.Virtual;

/// <summary>Adds a process's operations on maps, state machines and registers to the timeline, each when it has its result.</summary>
internal sealed class DataStory(SimulationRun run, string who)
{
    private const int MaxShown = 60;

    private static readonly string MapPrefix = StateMachineSetup.NameOfMap("");

    /// <summary>Takes any message for a client.</summary>
    public void Follow(object message)
    {
        switch (message)
        {
            case ApplyCall call:
                Then(call.Result.Task, outcome => Describe(call.Request, outcome));
                break;
            case QueryCall { Query: StateMachineQuery query } call:
                Then(call.Result.Task, answer => Describe(query, answer as StateMachineQueryAnswer));
                break;
            case RequestCall call when call.Questions(default, call.Number) is [{ Request: RegisterRequest request }]:
                Then(call.Result.Task, reply => Describe(request, reply));
                break;
        }
    }

    private static string Describe(ApplyCommand request, IOutcome? outcome)
    {
        var (name, result) = (MachineAddress.Parse(request.StateMachine).Name, (outcome as CommandAnswered)?.Answer as CommandResult);
        var failure = outcome is null or NotAcquired { Unresolved: not null } ? "outcome unknown" : "failed";
        if (!name.StartsWith(MapPrefix, StringComparison.Ordinal))
            return $"applies {Show(request.Command.Bytes)} to '{name}': {(result is null ? failure : Show(result.Result.Bytes))}";
        var command = MapCommand.Parser.ParseFrom(request.Command.Bytes.Span);
        var conditions = string.Concat(command.Reads.Select(read => $", if '{read.Key}' has version {read.Version}"));
        if (outcome is CommandAnswered { Answer: NoSuchStateMachine { Reason: Core.StateMachines.Refusal.NoMap } })
            result = new CommandResult(new Value(MapStateMachine.ApplyToEmpty(request.Command.Bytes).ToByteArray()));
        var end = result is null ? failure : MapResult.Parser.ParseFrom(result.Result.Bytes.Span) switch
        {
            { IsWritten: true } written => $"version {written.Version}",
            { HasConflict: true } refused => $"refused, '{refused.Conflict}' has version {refused.Version}",
            var other => $"not written ({other.Failure})",
        };
        return $"{string.Join(", ", command.Writes.Select(Describe))} in map '{name[MapPrefix.Length..]}'{conditions}: {end}";
    }

    private static string Describe(MapWrite write) => write.Kind switch
    {
        MapWrite.Types.Kind.Remove => $"removes '{write.Key}'",
        MapWrite.Types.Kind.Increment => $"adds {write.Amount} to '{write.Key}'",
        _ => $"writes '{write.Key}' = {Show(write.Value.Memory)}",
    };

    private static string? Describe(StateMachineQuery query, StateMachineQueryAnswer? answer)
    {
        if (answer is not { Answer: CommandResult { Result.Bytes: var result } })
            return null;
        var name = MachineAddress.Parse(query.StateMachine).Name;
        if (!name.StartsWith(MapPrefix, StringComparison.Ordinal))
            return $"queries '{name}' with {Show(query.Question.Bytes)}: {Show(result)}, at log index {answer.Applied.Value}";
        var (asked, found) = (MapQuery.Parser.ParseFrom(query.Question.Bytes.Span), MapAnswer.Parser.ParseFrom(result.Span));
        var (what, count) = ($"'{asked.Key}' in map '{name[MapPrefix.Length..]}'", found.Page?.Entries.Count ?? 0);
        return asked.Kind switch
        {
            MapQuery.Types.Kind.Get =>
                $"reads {what}: {(found.Version == 0 ? "absent" : Show(found.Value.Memory))}, version {found.Version}",
            MapQuery.Types.Kind.List => $"lists {what}: {count} keys, version {found.Position}",
            _ => count == 0 ? null : $"sees changes of {what}, up to version {found.Page!.UpTo}",
        };
    }

    private static string Describe(RegisterRequest request, IReply? reply) =>
        $"{(request is Decide decide ? $"proposes {Show(decide.Value.Bytes)} for" : "reads")} register '{request.Name}': " + reply switch
        {
            Decided decided => $"decided as {Show(decided.Value.Bytes)}",
            null => "outcome unknown",
            _ => "undecided",
        };

    private static string Show(ReadOnlyMemory<byte> value)
    {
        var isText = Utf8.IsValid(value.Span) && !value.Span.ContainsAnyInRange((byte)0, (byte)31);
        var first = value.Span[..Math.Min(value.Length, isText ? MaxShown : MaxShown / 2)];
        return (isText ? Encoding.UTF8.GetString(first) : $"0x{Convert.ToHexString(first)}") + (first.Length < value.Length ? "..." : "");
    }

    private void Then<T>(Task<T> call, Func<T?, string?> describe) => call.ContinueWith(ended =>
    {
        if (run.Thread.Admits() && describe(ended.IsCompletedSuccessfully ? ended.Result : default) is { } line)
            run.Timeline.Quote(who, line);
    }, CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
}
