using Akka.Consensus.Core;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Simulation.Log.Applications;

/// <summary>Draws an application's queries, of all kinds. If an answer is an incomplete page, requests the next page.</summary>
/// <param name="client">The client that sends the queries.</param>
/// <param name="random">Its random numbers.</param>
/// <param name="acquires">The source of lock names.</param>
internal sealed class RandomQueries(ClientProcess client, Prng random, RandomAcquires acquires)
{
    private const int MaxPages = 50;

    private readonly Dictionary<long, (Query Query, int Page)> _pages = [];
    private EventPosition? _seen;

    /// <summary>Sends a random query.</summary>
    /// <param name="number">The application's number for it.</param>
    public void Ask(long number)
    {
        var isLinearizable = random.Percent(70);
        var name = random.Percent(50) ? acquires.ResourceName() : null;
        Query query = random.Below(8) switch
        {
            0 => new QueueQuery(client.Id, number, random.Percent(80) ? acquires.ResourceName() : "pool", isLinearizable),
            1 => new SessionQuery(client.Id, number, default, isLinearizable),
            2 or 3 => new EventQuery(client.Id, number, random.Percent(70) ? _seen : null, name, isLinearizable),
            4 when client.Cluster.Watch.Locks.Answers.Count > 0 => new RequestQuery(client.Id, number, SomeRequest()),
            _ => new LockQuery(client.Id, number, name, "", isLinearizable),
        };
        Ask(query, page: 1);
    }

    /// <summary>Handles an answer.</summary>
    /// <param name="answer">The answer.</param>
    /// <param name="number">The number for the next page, if there is one.</param>
    /// <returns>Whether the next page was requested.</returns>
    public bool Answered(IQueryAnswer answer, long number)
    {
        if (!_pages.Remove(answer.Id, out var asked))
            return false;
        Note(answer, asked.Page);
        if (answer is EventQueryAnswer events && asked.Query is EventQuery { Name: null })
            _seen = events.UpTo;
        Query? next = (asked.Query, answer) switch
        {
            (LockQuery q, LockQueryAnswer { IsComplete: false } a) => q with { Id = number, After = a.UpTo },
            (SessionQuery q, SessionQueryAnswer { IsComplete: false } a) => q with { Id = number, After = a.Sessions[^1].View.Session },
            (EventQuery q, EventQueryAnswer { IsComplete: false } a) => q with { Id = number, After = a.UpTo },
            _ => null,
        };
        if (next is null || asked.Page == MaxPages)
            return false;
        Ask(next, asked.Page + 1);
        return true;
    }

    private void Ask(Query query, int page)
    {
        _pages[query.Id] = (query, page);
        client.Ask(query);
    }

    /// <summary>A request of any session, open or ended.</summary>
    private RequestId SomeRequest()
    {
        var events = client.Cluster.Watch.Locks.Events.Where(e => e.Owner.Sequence > 0).ToList();
        return events.Count > 0 ? random.Pick(events).Owner : new RequestId(new SessionId(1), 1);
    }

    private void Note(IQueryAnswer answer, int page)
    {
        var probes = client.Cluster.World.Probes;
        switch (answer)
        {
            case QueueQueryAnswer { Waiters.Count: > 0 }:
                probes.Hit(LogProbe.LineWasShown);
                break;
            case SessionQueryAnswer when page > 1:
                probes.Hit(LogProbe.SessionsCameInPages);
                break;
            case EventQueryAnswer when page > 1:
                probes.Hit(LogProbe.EventsCameInPages);
                break;
            case EventQueryAnswer events when events.Since > EventPosition.After(LogIndex.Zero):
                probes.Hit(LogProbe.EventsWereForgotten);
                break;
            case RequestQueryAnswer { State: RequestState.Held }:
                probes.Hit(LogProbe.RequestWasFoundHolding);
                break;
            case RequestQueryAnswer { State: RequestState.Gone, WasGranted: not null }:
                probes.Hit(LogProbe.RequestWasFoundAfterItsEnd);
                break;
            case LockQueryAnswer when page > 1:
                probes.Hit(LogProbe.LocksCameInPages);
                break;
        }
    }
}
