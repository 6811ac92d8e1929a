using Akka.Consensus.Core;
using Akka.Consensus.Core.SinglePaxos;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Simulation.Registers;

/// <summary>The outcome of a request.</summary>
/// <param name="Request">The request.</param>
/// <param name="Value">The value that is chosen; null if nothing was.</param>
/// <param name="IsRefused">Whether it was refused because the register limit is reached.</param>
internal sealed record RegisterAnswer(RegisterRequest Request, Value? Value, bool IsRefused = false) : IOutcome;

/// <summary>A minimal client: it tries one node after another until it gets an answer. It loses all state when it crashes.</summary>
internal sealed class RegisterClient(IReadOnlyList<NodeId> nodes, int first) : IRole
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(500);

    private readonly SortedDictionary<long, Asked> _pending = [];

    private readonly record struct Asked(RegisterRequest Request, TimeSpan SentAt, int Times);

    /// <summary>The unanswered requests, in request order.</summary>
    public IEnumerable<RegisterRequest> Pending => _pending.Values.Select(a => a.Request);

    public void Ask(TimeSpan now, RegisterRequest request, Effects effects)
    {
        _pending.Add(request.Number, new Asked(request, now, 0));
        Send(request, 0, effects);
    }

    public void Recover(IEvent stored) => throw new InvariantException("a client stores nothing");

    public void Start(TimeSpan now, Effects effects)
    {
    }

    public Pace Pace => Pace.Busy;

    public void Tick(TimeSpan now, Effects effects)
    {
        foreach (var (number, (request, _, times)) in _pending.Where(p => now - p.Value.SentAt >= RetryInterval).ToList())
        {
            _pending[number] = new Asked(request, now, times + 1);
            Send(request, times + 1, effects);
        }
    }

    public void Receive(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
    {
        var (number, value) = message switch
        {
            Decided decided => (decided.Number, decided.Value),
            Undecided or NoMoreRegisters => (((IReply)message).Number, null),
            _ => (0L, null),
        };
        if (_pending.Remove(number, out var asked))
            effects.Tell(new RegisterAnswer(asked.Request, value, message is NoMoreRegisters));
    }

    private void Send(RegisterRequest request, int times, Effects effects) =>
        effects.Send(new RoleAddress(Role.RegisterLearner, nodes[(first + times) % nodes.Count].Value), request);
}
