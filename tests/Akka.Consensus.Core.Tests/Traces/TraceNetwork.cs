using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Core.Tests.Traces;

/// <summary>The network between the processes. A message stays in flight until it is delivered; on a cut link it is lost.</summary>
internal sealed class TraceNetwork(TraceWorld world)
{
    private const int TooMany = 20_000;

    private readonly TraceReport _report = world.Report;
    private readonly List<Envelope> _underWay = [];
    private readonly HashSet<Envelope> _toldSent = [];
    private readonly HashSet<(string From, string To)> _cut = [];

    /// <summary>Puts a message in flight.</summary>
    public void Send(Envelope message)
    {
        // These answer a learner's poll, which is shown only if it is answered.
        if (message.Message is Chosen or Compacted)
            _report.TellCause();
        if (_cut.Contains(message.Names))
            Tell(message, DeliveryResult.Lost);
        else
            _underWay.Add(message);
    }

    /// <summary>Delivers the matching messages now in flight, but not the messages that they cause.</summary>
    public void Deliver(Predicate<Envelope> wanted)
    {
        foreach (var message in Find(m => !IsPaused(m) && wanted(m)))
            Deliver(message);
    }

    /// <summary>Drops the matching messages now in flight.</summary>
    public void Drop(Predicate<Envelope> wanted)
    {
        foreach (var message in Find(wanted))
            Lose(message);
    }

    /// <summary>Delivers matching messages, including those that they cause, until none is left.</summary>
    public void Stabilise(Predicate<Envelope> wanted)
    {
        for (var count = 0; _underWay.Find(m => !IsPaused(m) && wanted(m)) is { } next; count++)
        {
            if (count == TooMany)
                throw new TraceException($"no quiet after {TooMany} messages");
            Deliver(next);
        }
    }

    /// <summary>Cuts a link in one direction. Messages in flight on it are lost.</summary>
    public void Cut(string from, string to)
    {
        _cut.Add((from, to));
        foreach (var message in _underWay.FindAll(m => m.Names == (from, to)))
            Lose(message);
    }

    /// <summary>Heals all links.</summary>
    public void Heal() => _cut.Clear();

    /// <summary>Reports the messages that a finished command left in flight.</summary>
    public void TellSent()
    {
        foreach (var message in _underWay.Where(_toldSent.Add))
            Tell(message, DeliveryResult.Sent);
    }

    /// <summary>Reports the delivery state of a message.</summary>
    public void Tell(string from, string to, IMessage message, DeliveryResult result)
    {
        var (link, text) = ($"{from}>{to}", TraceText.Of(message));
        if (world.Filter.Shows(from, to, message, text, result))
            _report.Detail(link, Mark(result) + text + (world.Filter.Shows(TraceFilter.Journals) ? TraceText.Journal(message) : ""));
        else if (result == DeliveryResult.Arrived)
            _report.Because(link, text);
    }

    private bool IsPaused(Envelope message) => world.Find(message.Names.To).IsPaused;

    private List<Envelope> Find(Predicate<Envelope> wanted)
    {
        var found = _underWay.FindAll(wanted);
        return found.Count > 0 ? found : throw new TraceException("no such message is on its way");
    }

    private void Deliver(Envelope message)
    {
        var target = world.Find(message.Names.To);
        if (!target.IsUp)
        {
            Lose(message);
            return;
        }

        _underWay.Remove(message);
        Tell(message, DeliveryResult.Arrived);
        world.Act(target, message.Happen);
        _report.EndCause();
    }

    private void Lose(Envelope message)
    {
        _underWay.Remove(message);
        Tell(message, DeliveryResult.Lost);
    }

    private void Tell(Envelope message, DeliveryResult result) => Tell(message.Names.From, message.Names.To, message.Message, result);

    private static string Mark(DeliveryResult result) => result switch
    {
        DeliveryResult.Sent => "(on its way) ",
        DeliveryResult.Held => "(waits for disk) ",
        DeliveryResult.Lost => "(lost) ",
        _ => "",
    };
}
