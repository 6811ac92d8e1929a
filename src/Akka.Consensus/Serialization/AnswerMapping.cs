using System.Runtime.Serialization;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;
using Body = Akka.Consensus.Serialization.Proto.Packet.BodyOneofCase;

namespace Akka.Consensus.Serialization;

/// <summary>Maps the answers to clients' queries to protobuf and back.</summary>
internal static class AnswerMapping
{
    public static bool TryWrite(IQueryAnswer message, Proto.Packet to)
    {
        switch (message)
        {
            case LockQueryAnswer answer:
                to.LockQueryAnswer = new Proto.LockQueryAnswer { Id = answer.Id, IsComplete = answer.IsComplete, UpTo = answer.UpTo };
                to.LockQueryAnswer.Locks.AddRange(answer.Locks.Select(ToProto));
                to.LockQueryAnswer.Unheld.AddRange(
                    answer.Unheld.Select(l => new Proto.UnheldLock { Name = l.Name, Waiting = l.Waiting, IsDelayed = l.IsDelayed }));
                return true;
            case QueueQueryAnswer answer:
                to.QueueQueryAnswer = new Proto.QueueQueryAnswer
                {
                    Id = answer.Id,
                    Name = answer.Name,
                    Permits = answer.Permits,
                    Waiting = answer.Waiting,
                    Holding = answer.Holding,
                };
                to.QueueQueryAnswer.Holders.AddRange(answer.Holders.Select(ToProto));
                to.QueueQueryAnswer.Waiters.AddRange(answer.Waiters.Select(ToProto));
                to.QueueQueryAnswer.KeptBack.AddRange(answer.KeptBack.Select(ToProto));
                return true;
            case SessionQueryAnswer answer:
                to.SessionQueryAnswer = new Proto.SessionQueryAnswer { Id = answer.Id, IsComplete = answer.IsComplete };
                to.SessionQueryAnswer.Sessions.AddRange(answer.Sessions.Select(ToProto));
                return true;
            case EventQueryAnswer answer:
                to.EventQueryAnswer = new Proto.EventQueryAnswer
                {
                    Id = answer.Id,
                    Since = QueryMapping.ToProto(answer.Since),
                    UpTo = QueryMapping.ToProto(answer.UpTo),
                    IsComplete = answer.IsComplete,
                    Ages = { answer.Ages.Select(age => age?.Ticks + 1 ?? 0) },
                };
                to.EventQueryAnswer.Events.AddRange(answer.Events.Select(ToProto));
                return true;
            case RequestQueryAnswer answer:
                to.RequestQueryAnswer = ToProto(answer);
                return true;
            case StatusAnswer status:
                to.StatusAnswer = new Proto.StatusAnswer
                {
                    Id = status.Id,
                    Node = status.Node.Value,
                    Leader = CommandMapping.ToProto(status.Leader),
                    IsLeaderHeard = status.IsLeaderHeard,
                    Level = status.Level,
                    HasSeats = status.HasSeats,
                    HasJoined = status.HasJoined,
                    Machines = { status.Machines.Select(StateMachineMapping.ToProto) },
                    CannotSnapshot = status.CannotSnapshot,
                    Group = status.Group,
                    ForeignMembers = { status.ForeignMembers },
                    TransactionProblems = { status.TransactionProblems },
                    DatabaseProblem = status.DatabaseProblem ?? "",
                };
                to.StatusAnswer.Voters.AddRange(status.Voters.Select(ToProto));
                to.StatusAnswer.Health = (int)status.Health;
                if (status.LeaderlessFor is { } leaderless)
                    to.StatusAnswer.LeaderlessTicks = leaderless.Ticks;
                return true;
            case StateMachineQueryAnswer answer:
                to.StateMachineQueryAnswer = new Proto.StateMachineQueryAnswer
                {
                    Id = answer.Id,
                    Answer = StateMachineMapping.ToProto(answer.Answer),
                };
                return true;
            default:
                return false;
        }
    }

    public static IMessage Read(Proto.Packet from) => from.BodyCase switch
    {
        Body.LockQueryAnswer => new LockQueryAnswer(from.LockQueryAnswer.Id, FromProto(from.LockQueryAnswer.Locks),
            from.LockQueryAnswer.IsComplete)
        {
            UpTo = from.LockQueryAnswer.UpTo,
            Unheld = [.. from.LockQueryAnswer.Unheld.Select(l => new UnheldLock(l.Name, l.Waiting, l.IsDelayed))],
        },
        Body.QueueQueryAnswer => new QueueQueryAnswer(from.QueueQueryAnswer.Id, from.QueueQueryAnswer.Name, from.QueueQueryAnswer.Permits,
            [.. from.QueueQueryAnswer.Holders.Select(FromProto)], [.. from.QueueQueryAnswer.Waiters.Select(FromProto)],
                from.QueueQueryAnswer.Waiting)
        {
            Holding = from.QueueQueryAnswer.Holding,
            KeptBack = [.. from.QueueQueryAnswer.KeptBack.Select(FromProto)],
        },
        Body.SessionQueryAnswer =>
            new SessionQueryAnswer(from.SessionQueryAnswer.Id, [.. from.SessionQueryAnswer.Sessions.Select(FromProto)],
            from.SessionQueryAnswer.IsComplete),
        Body.EventQueryAnswer => new EventQueryAnswer(from.EventQueryAnswer.Id, QueryMapping.FromProto(from.EventQueryAnswer.Since),
            QueryMapping.FromProto(from.EventQueryAnswer.UpTo), [.. from.EventQueryAnswer.Events.Select(FromProto)],
                from.EventQueryAnswer.IsComplete)
        {
            Ages = [.. from.EventQueryAnswer.Ages.Select(age => age == 0 ? default(TimeSpan?) : new TimeSpan(age - 1))],
        },
        Body.RequestQueryAnswer => FromProto(from.RequestQueryAnswer),
        Body.StatusAnswer => new StatusAnswer(from.StatusAnswer.Id, new NodeId(from.StatusAnswer.Node),
            CommandMapping.FromProto(from.StatusAnswer.Leader), from.StatusAnswer.IsLeaderHeard,
            [.. from.StatusAnswer.Voters.Select(FromProto)])
        {
            Level = Math.Max(Versions.First, from.StatusAnswer.Level),
            HasSeats = from.StatusAnswer.HasSeats || from.StatusAnswer.Level == Versions.Fifth,
            HasJoined = from.StatusAnswer.HasJoined,
            Health = HealthMapping.FromProto(from.StatusAnswer.Health),
            Machines = [.. from.StatusAnswer.Machines.Select(StateMachineMapping.FromProto)],
            LeaderlessFor = from.StatusAnswer.HasLeaderlessTicks ? TimeSpan.FromTicks(from.StatusAnswer.LeaderlessTicks) : null,
            CannotSnapshot = from.StatusAnswer.CannotSnapshot,
            ForeignMembers = [.. from.StatusAnswer.ForeignMembers],
            TransactionProblems = [.. from.StatusAnswer.TransactionProblems],
            DatabaseProblem = from.StatusAnswer.DatabaseProblem is [_, ..] loss ? loss : null,
            Group = from.StatusAnswer.Group,
        },
        Body.StateMachineQueryAnswer => new StateMachineQueryAnswer(from.StateMachineQueryAnswer.Id,
            StateMachineMapping.FromProto(from.StateMachineQueryAnswer.Answer)),
        _ => ContentionMapping.Read(from),
    };

    private static Proto.HeldLock ToProto(HeldLock held)
    {
        if (held.Like > 0)
            return new Proto.HeldLock { Name = held.Name, Token = held.Token.Value, Like = held.Like };
        var proto = new Proto.HeldLock
        {
            Name = held.Name,
            Token = held.Token.Value,
            Session = held.Session.Value,
            Holder = held.Holder,
            Waiting = held.Waiting,
            Mode = (int)held.Mode,
            Holders = held.Holders,
            Permits = held.Permits,
            Caller = ContentionMapping.ToProto(held.Caller),
        };
        if (held.Value is { } value)
            proto.Value = value;
        return proto;
    }

    private static List<HeldLock> FromProto(Google.Protobuf.Collections.RepeatedField<Proto.HeldLock> page)
    {
        var locks = new List<HeldLock>(page.Count);
        foreach (var held in page)
        {
            if (held.Like < 0 || held.Like > locks.Count)
                throw new SerializationException("A lock in a list refers to one that is not before it. The message is refused.");
            locks.Add(held.Like == 0 ? FromProto(held)
                : locks[held.Like - 1] with { Name = held.Name, Token = new FencingToken(held.Token), Like = held.Like });
        }

        return locks;
    }

    private static HeldLock FromProto(Proto.HeldLock held) =>
        new(held.Name, new FencingToken(held.Token), new SessionId(held.Session), held.Holder, held.Waiting)
        {
            Mode = (LockMode)held.Mode,
            Holders = held.Holders,
            Permits = held.Permits,
            Value = held.HasValue ? held.Value : null,
            Caller = ContentionMapping.FromProto(held.Caller),
        };

    public static Proto.Claimant ToProto(Claimant claimant)
    {
        var claim = claimant.Claim;
        var proto = new Proto.Claimant
        {
            Session = claim.Owner.Session.Value,
            Sequence = claim.Owner.Sequence,
            OwnerId = claim.OwnerId,
            Mode = (int)claim.Mode,
            Count = claim.Count,
            Token = claim.Token.Value,
            Client = claimant.Client,
            Caller = ContentionMapping.ToProto(claimant.Caller),
            DelayTicks = claimant.Delay.Ticks,
        };
        if (claim.Value is { } value)
            proto.Value = value;
        if (claimant.Age is { } age)
            proto.AgeTicks = age.Ticks;
        if (claimant.MinimumAge is { } least)
            proto.MinimumAgeTicks = least.Ticks;
        return proto;
    }

    public static Claimant FromProto(Proto.Claimant claimant) =>
        new(new ClaimView(new RequestId(new SessionId(claimant.Session), claimant.Sequence), claimant.OwnerId, (LockMode)claimant.Mode,
            claimant.Count,
            new FencingToken(claimant.Token), Since: null, claimant.HasValue ? claimant.Value : null), claimant.Client,
            claimant.HasAgeTicks ? TimeSpan.FromTicks(claimant.AgeTicks) : null)
        {
            Caller = ContentionMapping.FromProto(claimant.Caller),
            MinimumAge = claimant.HasMinimumAgeTicks ? TimeSpan.FromTicks(claimant.MinimumAgeTicks) : null,
            Delay = TimeSpan.FromTicks(claimant.DelayTicks),
        };

    private static Proto.KeptBack ToProto(KeptBack kept)
    {
        var proto = new Proto.KeptBack { Token = kept.Token.Value, Client = kept.Client, DurationTicks = kept.Duration.Ticks };
        if (kept.Remaining is { } remaining)
            proto.RemainingTicks = remaining.Ticks;
        return proto;
    }

    private static KeptBack FromProto(Proto.KeptBack kept) =>
        new(new FencingToken(kept.Token), kept.Client, TimeSpan.FromTicks(kept.DurationTicks))
        {
            Remaining = kept.HasRemainingTicks ? TimeSpan.FromTicks(kept.RemainingTicks) : null,
        };

    private static Proto.ListedSession ToProto(ListedSession opened)
    {
        var proto = new Proto.ListedSession
        {
            Session = opened.View.Session.Value,
            Client = opened.View.Client.Value,
            TimeToLiveTicks = opened.View.TimeToLive.Ticks,
            Requests = opened.Requests,
            Examples = { opened.Examples.Select(e => new Proto.ListedRequest { Name = e.Name, Label = e.Label ?? "", IsHeld = e.IsHeld }) },
        };
        if (opened.Node is { } node)
            proto.Node = node;
        return proto;
    }

    private static ListedSession FromProto(Proto.ListedSession opened) =>
        new(new SessionView(new SessionId(opened.Session), new ClientId(opened.Client), TimeSpan.FromTicks(opened.TimeToLiveTicks)),
            opened.Requests, opened.HasNode ? opened.Node : null)
        {
            Examples = [.. opened.Examples.Select(e => new ListedRequest(e.Name, e.Label.Length > 0 ? e.Label : null, e.IsHeld))],
        };

    public static Proto.LockEvent ToProto(LockEvent happened)
    {
        var proto = new Proto.LockEvent
        {
            Position = QueryMapping.ToProto(happened.Position),
            Kind = (int)happened.Kind,
            Name = happened.Name,
            Session = happened.Owner.Session.Value,
            Sequence = happened.Owner.Sequence,
            Token = happened.Token.Value,
        };
        if (happened.Text is { } text)
            proto.Text = text;
        return proto;
    }

    public static LockEvent FromProto(Proto.LockEvent happened) =>
        new(new LogIndex(happened.Position.Index), (LockEventKind)happened.Kind, happened.Name,
            new RequestId(new SessionId(happened.Session), happened.Sequence), new FencingToken(happened.Token), happened.HasText
                ? happened.Text : null)
        {
            Part = happened.Position.Part,
        };

    private static Proto.RequestQueryAnswer ToProto(RequestQueryAnswer answer)
    {
        var proto = new Proto.RequestQueryAnswer
        {
            Id = answer.Id,
            State = (int)answer.State,
            IsSessionOpen = answer.IsSessionOpen,
            IsRemembered = answer.IsRemembered,
        };
        if (answer.Token is { } token)
            proto.Token = token.Value;
        if (answer.WasGranted is { } granted)
            proto.WasGranted = granted.Value;
        return proto;
    }

    private static RequestQueryAnswer FromProto(Proto.RequestQueryAnswer answer) => new(answer.Id, (RequestState)answer.State,
        answer.HasToken ? new FencingToken(answer.Token) : null, answer.IsSessionOpen,
        answer.HasWasGranted ? new FencingToken(answer.WasGranted) : null, answer.IsRemembered);

    private static Proto.VoterStatus ToProto(VoterStatus voter)
    {
        var proto = new Proto.VoterStatus { Node = voter.Node.Value, IsHeard = voter.IsHeard, IsMember = voter.IsMember };
        (proto.Zone, proto.MayBootstrap, proto.IsDrained) = (voter.Zone, voter.MayBootstrap, voter.IsDrained);
        if (voter.Location is { } location)
            proto.Location = location;
        proto.Health = (int)voter.Health;
        return proto;
    }

    private static VoterStatus FromProto(Proto.VoterStatus voter) =>
        new(new NodeId(voter.Node), voter.IsHeard, voter.HasLocation ? voter.Location : null, voter.IsMember)
        {
            Health = HealthMapping.FromProto(voter.Health),
            Zone = voter.Zone,
            MayBootstrap = voter.MayBootstrap,
            IsDrained = voter.IsDrained,
        };
}
