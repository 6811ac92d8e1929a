using Akka.Actor;
using Akka.Consensus.Cli.Wire;
using Akka.Consensus.Locks;
using Akka.Consensus.Replication;
using Google.Protobuf;

namespace Akka.Consensus.Cli.Lab.Compare;

/// <summary>Makes the calls of <c>compare</c>'s clients at this node's copy of the map.</summary>
internal sealed class MapCallActor(IReplicatedMap map) : UntypedActor
{
    /// <summary>
    /// What an application reads when the node that serves alone may be lost: if only reads go on then, they are those of the copies.
    /// A sequential read would wait for ever for a write of its process that the lost node had not shipped.
    /// </summary>
    private readonly Consistency _usual = map.Guarantees is { NeedsPromotion: true, AfterLoss: Availability.ReadOnly }
        ? Consistency.Eventual
        : map.Guarantees.Consistency;

    /// <summary>The name of the actor for a strategy's map.</summary>
    public static string NameOf(Strategy strategy) => $"map-{strategy.Word}";

    protected override void OnReceive(object message)
    {
        if (message is MapCall call)
            AnswerAsync(call).PipeTo(Sender, failure: ReplyOf);
    }

    private Task<MapReply> AnswerAsync(MapCall call)
    {
        var timeout = TimeSpan.FromMilliseconds(call.Milliseconds);
        return call.Operation switch
        {
            MapOperation.Read => ReadAsync(call.Key, _usual, timeout),
            MapOperation.ReadLatest => ReadAsync(call.Key, map.Guarantees.Consistency, timeout),
            MapOperation.Write => WriteAsync(call, timeout),
            MapOperation.Transact => TransactAsync(call, timeout),
            MapOperation.Find => FindAsync(timeout),
            MapOperation.Promote => PromoteAsync(timeout),
            _ => throw new NotSupportedException($"{call.Operation} is not known here"),
        };
    }

    private async Task<MapReply> ReadAsync(string key, Consistency consistency, TimeSpan timeout)
    {
        var read = await map.GetAsync(key, consistency, timeout: timeout);
        return new MapReply { Outcome = MapOutcome.Done, Value = UnsafeByteOperations.UnsafeWrap(read.Value), Version = read.Version };
    }

    private async Task<MapReply> WriteAsync(MapCall call, TimeSpan timeout) => new()
    {
        Version = await map.PutAsync(call.Key, call.Value.Memory, timeout: timeout),
        Outcome = MapOutcome.Done,
    };

    private async Task<MapReply> TransactAsync(MapCall call, TimeSpan timeout)
    {
        var result = await map.TransactAsync([.. call.Reads.Select(r => new KeyVersion(r.Key, r.Version))],
            [.. call.Writes.Select(w => new KeyValue(w.Key, w.Value.Memory))], timeout: timeout);
        return new MapReply
        {
            Outcome = result.IsWritten ? MapOutcome.Done : MapOutcome.Refused,
            Text = result.Conflict ?? "",
            Version = result.Version,
        };
    }

    private async Task<MapReply> FindAsync(TimeSpan timeout)
    {
        var copies = await map.ListCopiesAsync(timeout);
        return copies.FirstOrDefault(c => c is { IsSilent: false, Serves: true }) is { } serving
            ? new MapReply
            {
                Outcome = MapOutcome.Done,
                Text = serving.Node,
                Version = copies.Where(c => c is { IsSilent: false, Serves: false }).Select(c => c.Position).DefaultIfEmpty().Max(),
            }
            : new MapReply { Outcome = MapOutcome.Refused, Text = "no copy serves" };
    }

    private async Task<MapReply> PromoteAsync(TimeSpan timeout)
    {
        var copies = await map.ListCopiesAsync();
        var next = copies.Where(c => !c.IsSilent).MaxBy(c => c.Position)
            ?? throw new ConsensusUnavailableException("no copy answers");
        await map.PromoteAsync(next.Node, timeout);
        return new MapReply { Outcome = MapOutcome.Done, Text = next.Node };
    }

    private static MapReply ReplyOf(Exception failure) => new()
    {
        Outcome = failure switch
        {
            OutcomeUnknownException => MapOutcome.Unknown,
            NotSupportedException => MapOutcome.Unsupported,
            ConsensusUnavailableException or ConsensusOverloadedException or ArgumentException => MapOutcome.Refused,
            _ => MapOutcome.Unknown,
        },
        Text = failure.Message,
    };
}
