using Akka.Consensus.Core;
using Akka.Consensus.Core.Locks;
using Body = Akka.Consensus.Serialization.Proto.Packet.BodyOneofCase;

namespace Akka.Consensus.Serialization;

/// <summary>Maps the queries for contention and activity, their answers, and callers to protobuf and back.</summary>
internal static class ContentionMapping
{
    public static bool TryWrite(IMessage message, Proto.Packet to)
    {
        switch (message)
        {
            case ContentionQuery query:
                to.ContentionQuery = ToProto(query);
                return true;
            case ActivityQuery query:
                to.ActivityQuery = ToProto(query);
                return true;
            case ContentionAnswer answer:
                to.ContentionAnswer = new() { Id = answer.Id, Locks = { answer.Locks.Select(ToProto) }, Count = answer.Count };
                return true;
            case ActivityAnswer answer:
                to.ActivityAnswer = new()
                {
                    Id = answer.Id,
                    WindowTicks = answer.Window.Ticks,
                    Prefixes = { answer.Prefixes.Select(ToProto) },
                    Incidents = { answer.Incidents.Select(ToProto) },
                };
                return true;
            default:
                return false;
        }
    }

    public static IMessage Read(Proto.Packet from) => from switch
    {
        { BodyCase: Body.ContentionQuery, ContentionQuery: var q } =>
            new ContentionQuery(new ClientId(q.Client), q.Id, q.IsLinearizable) { IsForwarded = q.IsForwarded },
        { BodyCase: Body.ActivityQuery, ActivityQuery: var q } =>
            new ActivityQuery(new ClientId(q.Client), q.Id, q.IsLinearizable) { IsForwarded = q.IsForwarded },
        { BodyCase: Body.ContentionAnswer, ContentionAnswer: var a } => new ContentionAnswer(a.Id, [.. a.Locks.Select(FromProto)], a.Count),
        { BodyCase: Body.ActivityAnswer, ActivityAnswer: var a } => new ActivityAnswer(a.Id, new TimeSpan(a.WindowTicks),
            [.. a.Prefixes.Select(p => new PrefixCount(p.Prefix, p.Acquires, p.Waits, new(p.WaitedTicks), new(p.HeldTicks), p.Losses))],
            [.. a.Incidents.Select(FromProto)]),
        _ => throw CommandMapping.Unknown("message"),
    };

    public static Proto.Caller? ToProto(Caller? caller)
    {
        if (caller is null)
            return null;
        var proto = new Proto.Caller { IsStandby = caller.IsStandby };
        if (caller.Label is { } label)
            proto.Label = label;
        if (caller.Trace is { } trace)
            proto.Trace = trace;
        if (caller.Node is { } node)
            proto.Node = node;
        return proto;
    }

    public static Caller? FromProto(Proto.Caller? caller) => caller is null
        ? null
        : new(caller.HasLabel ? caller.Label : null, caller.HasTrace ? caller.Trace : null, caller.HasNode ? caller.Node : null)
        {
            IsStandby = caller.IsStandby,
        };

    private static Proto.PlainQuery ToProto(Query query) =>
        new() { Client = query.Client.Value, IsForwarded = query.IsForwarded, Id = query.Id, IsLinearizable = query.IsLinearizable };

    private static Proto.Contended ToProto(Contended named) => new()
    {
        Name = named.Name,
        Holding = named.Holding,
        Waiting = named.Waiting,
        WaitedTicks = named.Waited.Ticks,
        IsWaitedPartial = named.IsWaitedPartial,
        First = AnswerMapping.ToProto(named.First),
        Obstacles = { named.Obstacles.Select(ToProto) },
    };

    private static Contended FromProto(Proto.Contended named) => new(named.Name, named.Holding, named.Waiting,
        new TimeSpan(named.WaitedTicks), AnswerMapping.FromProto(named.First),
        [.. named.Obstacles.Select(o => new Obstacle(AnswerMapping.FromProto(o.Claimant), o.HasWaitsFor ? o.WaitsFor : null))])
    {
        IsWaitedPartial = named.IsWaitedPartial,
    };

    private static Proto.Obstacle ToProto(Obstacle obstacle)
    {
        var proto = new Proto.Obstacle { Claimant = AnswerMapping.ToProto(obstacle.Claimant) };
        if (obstacle.WaitsFor is { } name)
            proto.WaitsFor = name;
        return proto;
    }

    private static Proto.PrefixCount ToProto(PrefixCount count) => new()
    {
        Prefix = count.Prefix,
        Acquires = count.Acquires,
        Waits = count.Waits,
        WaitedTicks = count.Waited.Ticks,
        HeldTicks = count.Held.Ticks,
        Losses = count.Losses,
    };

    private static Proto.Incident ToProto(SeenIncident seen) => new()
    {
        Kind = (int)seen.Kind,
        AgeTicks = seen.Age.Ticks,
        Name = seen.Name,
        Who = seen.Who,
        Text = seen.Text,
        Count = seen.Count,
        Node = seen.Node ?? "",
    };

    private static SeenIncident FromProto(Proto.Incident i) =>
        new((IncidentKind)i.Kind, new TimeSpan(i.AgeTicks), i.Name, i.Who, i.Text, i.Count) { Node = i.Node.Length > 0 ? i.Node : null };
}
