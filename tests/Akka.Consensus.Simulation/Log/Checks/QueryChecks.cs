using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Locks;

namespace Akka.Consensus.Simulation.Log.Checks;

/// <summary>
/// M5 and M7: the answer to a linearizable query reflects everything that was acknowledged to any client before the query was issued. Every
/// answer matches the state at some index in every field, and a page omits nothing.
/// </summary>
internal sealed class ReadsAreCurrent(Watch watch) : LogChecker(watch)
{
    private readonly AnsweredStates _states = new(watch);
    private readonly Dictionary<(ClientId Client, long Query), LogIndex> _floors = [];
    private readonly Dictionary<(ClientId Client, long Query), Query> _queries = [];

    public override string Id => "M7";

    public override void Asked(ClientProcess client, long query, Consistency consistency) =>
        _floors.Add((client.Id, query), consistency.IsLinearizable ? Watch.Acknowledged : LogIndex.Zero);

    public override void Sent(ClientProcess from, IMessage message)
    {
        if (message is Query query)
            _queries[(query.Client, query.Id)] = query;
    }

    public override void OnOutcome(ClientProcess client, IOutcome outcome)
    {
        // M8 checks the answers of an application's state machine.
        if (outcome is not Answered { Answer: not (StatusAnswer or StateMachineQueryAnswer) } answered)
            return;
        var (floor, query) = (_floors[(client.Id, answered.Query)], _queries[(client.Id, answered.Query)]);

        // Most answers reflect the newest state, so without a floor it is faster to search from the end.
        var place = query.IsLinearizable ? _states.First(floor, query, answered.Answer) : _states.Last(query, answered.Answer);
        if (place is not { } index)
            throw Broken($"{client.Id} asked {query} when {floor} was acknowledged, and is told {answered.Answer}");
        if (query.IsLinearizable)
            Watch.Acknowledge(index);
    }
}
