using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Locks;

namespace Akka.Consensus.Simulation.Log.Checks;

/// <summary>Checks how many links of a <see cref="Chain"/> are reported to applications. Uses only the answers, not the log.</summary>
internal abstract class ChainReads(Watch watch) : LogChecker(watch)
{
    private readonly Dictionary<ClientId, long> _told = [];
    private readonly Dictionary<(ClientProcess Client, long Query), long> _floors = [];

    public override void Asked(ClientProcess client, long query, Consistency consistency)
    {
        if (FloorOf(client.Id, consistency) is var floor and > 0)
            _floors[(client, query)] = floor;
    }

    public override void OnOutcome(ClientProcess client, IOutcome outcome)
    {
        long? place = outcome switch
        {
            _ when client.UsesMap => null,
            CommandAnswered { Answer: CommandResult { Result: var before } } => Link.Read(before.Bytes).Place + 1,
            Answered { Answer: StateMachineQueryAnswer { Answer: CommandResult { Result: var last } } } => Link.Read(last.Bytes).Place,
            Answered { Answer: StateMachineQueryAnswer { Answer: NoSuchStateMachine { Reason: Refusal.NotInstalled } } } => 0,
            _ => null,
        };
        if (place is not { } told)
            return;
        if (outcome is Answered answered && _floors.Remove((client, answered.Query), out var floor) && told < floor)
            throw Broken($"{client.Id} asked {answered.Query} when the answer had to tell of {floor} links, and is told of {told}");
        _told[client.Id] = Math.Max(ToldTo(client.Id), told);
    }

    /// <summary>The minimum number of links that the answer must report.</summary>
    protected abstract long FloorOf(ClientId client, Consistency consistency);

    /// <summary>The highest number of links reported to a client, over all its incarnations.</summary>
    protected long ToldTo(ClientId client) => _told.GetValueOrDefault(client);
}

/// <summary>
/// C2: at every level except eventual, a client never reads older state than it has already seen, including its own writes. This holds
/// whichever node answers, and across restarts of all of them. For lock queries, the answer must be true at an index no lower than that of
/// any earlier answer to the client.
/// </summary>
internal sealed class ClientsNeverGoBack(Watch watch) : ChainReads(watch)
{
    private readonly AnsweredStates _states = new(watch);
    private readonly Dictionary<ClientProcess, LogIndex> _heard = [];
    private readonly Dictionary<ClientId, LogIndex> _told = [];
    private readonly Dictionary<(ClientProcess Client, long Query), LogIndex> _floors = [];
    private readonly Dictionary<(ClientProcess Client, long Query), Query> _queries = [];

    public override string Id => "C2";

    public override void Asked(ClientProcess client, long query, Consistency consistency)
    {
        base.Asked(client, query, consistency);
        if (!consistency.IsLinearizable && consistency != Consistency.Eventual)
            _floors[(client, query)] = _told.GetValueOrDefault(client.Id);
    }

    public override void Sent(ClientProcess from, IMessage message)
    {
        if (message is Query query and not StateMachineQuery && _floors.ContainsKey((from, query.Id)))
            _queries[(from, query.Id)] = query;
    }

    public override void Received(ClientProcess to, RoleAddress from, IMessage message)
    {
        if (message is SessionAnswers answers)
            _heard[to] = answers.Items.Select(a => Watch.Locks.AnsweredAt(a) ?? default)
                .Aggregate(_heard.GetValueOrDefault(to), LogIndex.Max);
    }

    public override void OnOutcome(ClientProcess client, IOutcome outcome)
    {
        base.OnOutcome(client, outcome);
        if (outcome is Answered answered && _queries.Remove((client, answered.Query), out var query))
        {
            var floor = _floors[(client, answered.Query)];
            if (_states.First(floor, query, answered.Answer) is not { } index)
                throw Broken($"{client.Id} had been told of {floor} when it asked {query}, and is told {answered.Answer}");
            _heard[client] = LogIndex.Max(_heard.GetValueOrDefault(client), index);
        }

        // An answer that the core received but did not report to the application is lost with the process.
        _told[client.Id] = LogIndex.Max(_told.GetValueOrDefault(client.Id), _heard.GetValueOrDefault(client));
    }

    protected override long FloorOf(ClientId client, Consistency consistency) => consistency == Consistency.Eventual ? 0 : ToldTo(client);
}

/// <summary>C3: a read with a token is never older than what the token's client had seen when it took the token.</summary>
internal sealed class TokensAreHonoured(Watch watch) : ChainReads(watch)
{
    private readonly Dictionary<CausalToken, long> _meaning = [];

    public override string Id => "C3";

    public override void Took(ClientProcess client, CausalToken token) =>
        _meaning[token] = Math.Max(_meaning.GetValueOrDefault(token), ToldTo(client.Id));

    protected override long FloorOf(ClientId client, Consistency consistency) => _meaning.GetValueOrDefault(consistency.Token);
}
