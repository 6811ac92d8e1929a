using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Simulation.Machines;

namespace Akka.Consensus.Simulation.Log.Applications;

/// <summary>An application of the Paxos map. <see cref="MachineChecker"/> judges what it is told.</summary>
internal sealed class MapClient
{
    private const long Pause = 200 * Schedule.Millisecond;
    private const long NumbersOfAClient = 1_000_000;

    private readonly ClientProcess _client;
    private readonly Prng _random;
    private readonly MapRequests _requests;
    private long _last;
    private int _open;

    public MapClient(ClientProcess client, MapHistory history)
    {
        _client = client;
        _random = new Prng(client.World.RandomSeed + (ulong)client.Number, RandomStream.Applications);
        _requests = new MapRequests(_random, () => history.Present);
        _last = client.Number * NumbersOfAClient;
        client.UsesMap = true;
        client.OnTold = Told;
        Later();
    }

    /// <summary>The application's core.</summary>
    public ClientProcess Client => _client;

    private void Act()
    {
        const int MostOpen = 16;
        for (var i = _random.Between(1, 4); i > 0 && _open < MostOpen; i--)
        {
            _open++;
            if (_random.Percent(70))
                _client.Apply(++_last, _requests.NextCommand());
            else
                _client.Ask(_requests.NextQuery(_client.Id, ++_last));
        }

        Later();
    }

    private void Told(IOutcome outcome)
    {
        if (outcome is CommandAnswered or NotAcquired or Answered or Unanswered or NotAsked)
            _open--;
    }

    private void Later() => _client.World.Schedule.After(_random.Between(1, 2 * Pause), () => _client.Run(() =>
    {
        if (_client is { IsUp: true, IsClosing: false })
            Act();
    }));
}
