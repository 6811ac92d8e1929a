using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Sessions;

/// <summary>Collects the answers to clients until they are sent. Not thread-safe.</summary>
internal sealed class ClientAnswers
{
    /// <summary>The largest number of answers in one message. Long answers need more messages.</summary>
    private const int MaxInMessage = 256;

    private readonly Dictionary<ClientId, List<SessionAnswer>> _answers = [];
    private readonly List<ClientId> _clients = [];

    public void Add(ClientId client, SessionAnswer answer)
    {
        if (!_answers.TryGetValue(client, out var answers))
        {
            _answers.Add(client, answers = []);
            _clients.Add(client);
        }

        answers.Add(answer);
    }

    /// <summary>Sends all answers, in as few messages as possible.</summary>
    /// <param name="applied">The log index that they include.</param>
    /// <param name="maxBytes">The largest total size of the answers in one message.</param>
    /// <param name="effects">Takes the messages.</param>
    public void Send(LogIndex applied, int maxBytes, Effects effects)
    {
        foreach (var client in _clients)
        {
            foreach (var answers in Pieces.Of(_answers[client], a => a.Size, maxBytes, MaxInMessage))
                effects.Send(RoleAddress.Client(client), new SessionAnswers(answers) { Applied = applied });
        }

        _clients.Clear();
        _answers.Clear();
    }
}
