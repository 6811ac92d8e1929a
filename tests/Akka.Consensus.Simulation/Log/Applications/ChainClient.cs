using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Locks;

namespace Akka.Consensus.Simulation.Log.Applications;

/// <summary>
/// An application with its own state machine in the log. It appends to its <see cref="Chain"/>, and queries the end of the chain and the
/// locks of other clients, at every consistency level and on any node.
/// </summary>
internal sealed class ChainClient
{
    private const long Pause = 100 * Schedule.Millisecond;
    private const int MostOpen = 8;
    private const long NumbersOfAClient = 1_000_000;

    private readonly ClientProcess _client;
    private readonly Prng _random;
    private readonly IDictionary<ClientId, string> _notes;
    private readonly CausalToken _former;
    private long _last;
    private int _open;
    private bool _haveFaultsEnded;

    /// <param name="client">The application's core.</param>
    /// <param name="notes">
    /// The causal token of each application, as text. It reads its own after a restart, and those of the others.
    /// </param>
    /// <param name="onlyAsks">Whether it only queries. Such a client has often seen less than the tokens of the others cover.</param>
    public ChainClient(ClientProcess client, IDictionary<ClientId, string> notes, bool onlyAsks)
    {
        _client = client;
        OnlyAsks = onlyAsks;
        _notes = notes;
        _former = notes.TryGetValue(client.Id, out var kept) ? CausalToken.Parse(kept) : default;
        _random = new Prng(client.Cluster.World.RandomSeed + (ulong)client.Number, RandomStream.Applications);
        _last = client.Number * NumbersOfAClient;
        client.OnTold = Told;
        Later();
    }

    /// <summary>The application's core.</summary>
    public ClientProcess Client => _client;

    /// <summary>Whether it only queries.</summary>
    public bool OnlyAsks { get; }

    /// <summary>Stops sending requests and closes its session.</summary>
    public void EndFaults()
    {
        _haveFaultsEnded = true;
        if (_client.IsUp)
            _client.Close();
    }

    private void Act()
    {
        if (_haveFaultsEnded)
            return;
        for (var i = _random.Between(1, 3); i > 0 && _open < MostOpen; i--)
        {
            _open++;
            if (!OnlyAsks && _random.Percent(50))
                _client.Apply(++_last, Chain.Add(_last));
            else
                Ask(Query(++_last));
        }

        Later();
    }

    private Query Query(long number) => _random.Below(6) switch
    {
        0 => new LockQuery(_client.Id, number, Name: null, After: "", IsLinearizable: true),
        1 => new QueueQuery(_client.Id, number, "lock-0", IsLinearizable: true),
        _ => new StateMachineQuery(_client.Id, number, Chain.Name, new Value([]), IsLinearizable: true),
    };

    private void Ask(Query query) =>
        _client.Ask(query, Level(), _random.Percent(70) ? _random.Pick(_client.Cluster.Voters).Id : null);

    /// <summary>A restarted client must not read older state than it saw before, so it also reads with its own former token.</summary>
    private Consistency Level() => _random.Below(4) switch
    {
        0 => Consistency.Linearizable,
        1 => Consistency.Eventual,
        2 => Consistency.Causal(_former),
        _ => Consistency.Causal(_notes.Values.Select(CausalToken.Parse).Aggregate(_former, CausalToken.Max)),
    };

    private void Told(IOutcome outcome)
    {
        if (outcome is CommandAnswered or NotAcquired or Answered or Unanswered or NotAsked)
            _open--;
        _notes[_client.Id] = _client.TakeToken(_former).ToString();
    }

    private void Later() => _client.Cluster.World.Schedule.After(_random.Between(1, 2 * Pause), () => _client.Run(() =>
    {
        if (_client.IsUp)
            Act();
    }));
}
