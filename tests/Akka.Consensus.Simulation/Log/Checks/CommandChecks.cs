using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Locks;

namespace Akka.Consensus.Simulation.Log.Checks;

/// <summary>
/// M8: each command for an application's state machine is executed once, and after every command that was answered before it was submitted.
/// A linearizable query reflects all those commands. The check uses only the applications' requests and outcomes, not the log.
/// </summary>
internal sealed class CommandsMakeOneChain(Watch watch) : LogChecker(watch)
{
    private readonly Dictionary<(ClientProcess Client, long Operation), long> _floors = [];
    private readonly Dictionary<long, long> _numbers = [];
    private readonly Dictionary<long, long> _places = [];
    private long _highest;

    public override string Id => "M8";

    public override void Asked(ClientProcess client, long query, Consistency consistency) =>
        _floors[(client, query)] = consistency.IsLinearizable ? _highest : 0;

    public override void OnOutcome(ClientProcess client, IOutcome outcome)
    {
        switch (client.UsesMap ? null : outcome)
        {
            case CommandAnswered { Answer: CommandResult { Result: var told } } answered:
                World.Probes.Hit(LogProbe.CommandWasApplied);
                var before = Link.Read(told.Bytes);
                Note(client, before);
                Judge(client, answered.Operation, new Link(before.Place + 1, answered.Operation));
                break;
            case CommandAnswered { Answer: CommandFailed } failed:
                World.Probes.Hit(LogProbe.CommandThrew);
                if (!Chain.IsRefused(failed.Operation))
                    throw Broken($"{client.Id} is told that its command {failed.Operation} threw, which it does not");
                break;
            case Answered { Answer: StateMachineQueryAnswer { Answer: CommandResult { Result: var told } } } answered:
                World.Probes.Hit(LogProbe.StateMachineWasAsked);
                Judge(client, answered.Query, Link.Read(told.Bytes));
                break;
        }
    }

    private void Judge(ClientProcess client, long operation, Link link)
    {
        Note(client, link);
        if (link.Place < _floors[(client, operation)] || (link.Number == operation && link.Place == _floors[(client, operation)]))
            throw Broken($"{client.Id} asked {operation} when {_floors[(client, operation)]} links were known, and is told of {link}");
        _highest = Math.Max(_highest, link.Place);
    }

    /// <summary>Each position in the chain has one number, and each number has one position.</summary>
    private void Note(ClientProcess client, Link link)
    {
        if (link.Place == 0)
            return;
        var (number, place) = (_numbers.GetValueOrDefault(link.Place, link.Number), _places.GetValueOrDefault(link.Number, link.Place));
        if (number != link.Number || place != link.Place)
            throw Broken($"{client.Id} is told of {link}; others were told that {number} is there, and {link.Number} at {place}");
        (_numbers[link.Place], _places[link.Number]) = (link.Number, link.Place);
    }
}
