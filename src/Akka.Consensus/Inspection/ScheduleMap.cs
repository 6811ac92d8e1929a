using Akka.Consensus.Core;
using Akka.Consensus.Core.Schedules;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Maps;
using Akka.Consensus.Names;
using Akka.Consensus.Serialization;
using Google.Protobuf;

namespace Akka.Consensus.Inspection;

/// <summary>What operators read from the map of the scheduled jobs, and write to it. It needs no package for maps.</summary>
internal static class ScheduleMap
{
    private const string Machine = MapCatalog.Prefix + ScheduleName.Map;

    /// <summary>The records by the names of their jobs; null for one that cannot be read.</summary>
    public static async Task<Dictionary<string, ScheduleRecord?>> ListAsync(ConsensusInspector.Source source)
    {
        var records = new Dictionary<string, ScheduleRecord?>(StringComparer.Ordinal);
        var address = new MachineAddress(Machine, MapStateMachine.CompleteVersion).ToString();
        var query = new MapQuery { Kind = MapQuery.Types.Kind.List, Key = ScheduleName.RecordPrefix, Count = int.MaxValue };
        while (true)
        {
            var question = new Value(query.ToByteArray());
            var reply = await source.AskAsync<StateMachineQueryAnswer>(
                id => new StateMachineQuery(default, id, address, question, IsLinearizable: true)).ConfigureAwait(false);
            if (reply.Answer is NoSuchStateMachine { Reason: Refusal.NotInstalled or Refusal.Retired or Refusal.NoMap })
                return records;
            var page = reply.Answer is CommandResult found
                ? MapAnswer.Parser.ParseFrom(found.Result.Bytes.Span).Page
                : throw new ConsensusUnavailableException(
                    $"The map '{ScheduleName.Map}' is unavailable. Run `akka-consensus state-machines` to see why.");
            foreach (var entry in page.Entries)
                records[entry.Key[ScheduleName.RecordPrefix.Length..]] = ScheduleJson.TryRead(entry.Value.Memory);
            if (page.IsLast)
                return records;
            query.AfterKey = page.Entries[^1].Key;
        }
    }

    /// <summary>Asks the replica that has a job to run it once. Requests that it has not begun yet count as one.</summary>
    /// <returns>A sentence for the operator.</returns>
    /// <exception cref="OperationRefusedException">No replica has the job.</exception>
    public static async Task<string> RequestRunAsync(IReplicatedLocks locks, string job, string by, CancellationToken stop)
    {
        var name = ScheduleName.Checked(job);
        var replica = await FindReplicaAsync(locks, name, stop).ConfigureAwait(false);
        var write = new MapWrite { Key = name.Request, Value = ByteString.CopyFromUtf8(by) };
        var command = new MapCommand { KnowsFailures = true, Writes = { write } };
        var client = ((ReplicatedLocks)locks).Client;
        var answer = await new ReplicatedStateMachines(client, client.Settings.RequestTimeout, version: 1)
            .ApplyAsync(Machine, command.ToByteArray(), timeout: null, stop).ConfigureAwait(false);
        return MapResult.Parser.ParseFrom(answer.Span).IsWritten
            ? $"Requested a run of '{job}' from {replica}. If a run is under way, this one follows it."
            : throw new OperationRefusedException($"The map '{ScheduleName.Map}' is full. Remove the records of former jobs.");
    }

    /// <exception cref="OperationRefusedException">No replica has the job.</exception>
    public static async Task<string> FindReplicaAsync(IReplicatedLocks locks, ScheduleName name, CancellationToken stop) =>
        (await locks.DescribeAsync(name.Lock, cancellationToken: stop).ConfigureAwait(false)).Holders is [var holder, ..]
            ? Words.Who(holder)
            : throw new OperationRefusedException(
                $"No replica has the scheduled job '{name.Job}', so no run was requested. `akka-consensus schedules` lists the jobs.");
}
