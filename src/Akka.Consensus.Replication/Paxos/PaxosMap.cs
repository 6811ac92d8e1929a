using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Locks;
using Akka.Consensus.Replication.Wire;
using Google.Protobuf;

namespace Akka.Consensus.Replication.Paxos;

/// <summary>A map that the replicated log keeps: each write is a command of the log.</summary>
internal sealed class PaxosMap(ActorSystem system, MapSettings settings, ConsensusSettings consensus)
    : ReplicatedMap(settings, consensus.RequestTimeout, Offered)
{
    private static readonly Guarantees Offered = new()
    {
        Strategy = Strategies.Paxos,
        Consistency = Consistency.Linearizable,
        HasTransactions = true,
        KeepsAcknowledgedWrites = true,
        AfterLoss = Availability.ReadWrite,
        NeedsPromotion = false,
        Limits = "A majority of the voters must be up. Without one there are only reads of one copy.",
    };

    private readonly ReplicatedStateMachines _machines = (ReplicatedStateMachines)ReplicatedStateMachines.Get(system);
    private readonly string _machine = StateMachineSetup.NameOfMap(settings.Name);
    private readonly NodeId? _near = settings.Nearest(consensus);

    public override CausalToken Seen => _machines.Seen;

    protected override async Task<MapResult> WriteAsync(MapCommand command, TimeSpan limit, CancellationToken cancellationToken) =>
        MapResult.Parser.ParseFrom((await AskAsync(
            () => _machines.ApplyAsync(_machine, command.ToByteArray(), limit, cancellationToken)).ConfigureAwait(false)).Span);

    protected override async Task<MapAnswer> ReadAsync(string key, Consistency consistency, TimeSpan limit,
        CancellationToken cancellationToken)
    {
        var query = new MapQuery { Key = key }.ToByteArray();
        var floor = consistency.AtLeast(Seen.Index);
        if (_near is { } near && !consistency.IsLinearizable
            && await TryReadAsync(near, query, floor, limit, cancellationToken).ConfigureAwait(false) is { } own)
        {
            return own;
        }

        return Parse(await AskAsync(() => _machines.QueryAsync(_machine, query, consistency, limit, cancellationToken))
            .ConfigureAwait(false));
    }

    /// <summary>Reads one copy; null if it is silent, or has not yet applied a log index.</summary>
    private async Task<MapAnswer?> TryReadAsync(NodeId copy, ReadOnlyMemory<byte> query, LogIndex floor, TimeSpan limit,
        CancellationToken cancellationToken)
    {
        var patience = limit < consensus.Client.RetryInterval ? limit : consensus.Client.RetryInterval;
        try
        {
            var (answer, applied) = await _machines.QueryAsync(_machine, query, copy, patience, cancellationToken).ConfigureAwait(false);
            return applied >= floor ? Parse(answer) : null;
        }
        catch (ConsensusUnavailableException)
        {
            return null;
        }
        catch (StateMachineException)
        {
            return null; // it has not yet applied the entry with which the map begins
        }
    }

    private static MapAnswer Parse(ReadOnlyMemory<byte> answer) => MapAnswer.Parser.ParseFrom(answer.Span);

    private async Task<ReadOnlyMemory<byte>> AskAsync(Func<Task<ReadOnlyMemory<byte>>> ask)
    {
        try
        {
            return await ask().ConfigureAwait(false);
        }
        catch (StateMachineException lacking)
        {
            throw new ConsensusConfigurationException($"a voter cannot use the map '{Name}': every voter needs the package "
                + $"Akka.Consensus.Replication, and akka.consensus.maps.{Name}.strategy = {Strategies.Paxos}: {lacking.Message}");
        }
    }
}
