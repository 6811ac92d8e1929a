using System.Collections.Immutable;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Configuration;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.SinglePaxos;
using Body = Akka.Consensus.Serialization.Proto.MembershipMessage.BodyOneofCase;

namespace Akka.Consensus.Serialization;

/// <summary>Maps the membership, and the messages of its changes, to protobuf and back.</summary>
internal static class MembershipMapping
{
    public static bool TryWrite(IMessage message, Proto.Packet to)
    {
        to.Membership = message switch
        {
            MembershipNotice notice => new() { Notice = ToProto(notice) },
            MemberReport report => new() { Report = ToProto(report) },
            Hello hello => new() { Hello = ToProto(hello) },
            RunsElsewhere(var location, var heardFor, var winsTies) =>
                new() { RunsElsewhere = new() { Location = location, HeardForTicks = heardFor.Ticks, WinsTies = winsTies } },
            GetReadiness asked => new() { GetReadiness = asked.Configuration },
            Ready ready => new() { Ready = ready.Configuration },
            FetchVotes fetch => new() { FetchVotes = ToProto(fetch) },
            VotesPage(var asked, var isMerged, var votes) =>
                new() { VotesPage = new() { Asked = ToProto(asked), IsMerged = isMerged, Votes = RegisterMapping.ToProto(votes) } },
            _ => null,
        };
        return to.Membership is not null;
    }

    public static IMessage Read(Proto.MembershipMessage from) => from.BodyCase switch
    {
        Body.Notice => new MembershipNotice(from.Notice.Configuration, from.Notice.HasJournal ? (long)from.Notice.Journal : null)
        {
            IsVoter = from.Notice.IsVoter,
            IsRetired = from.Notice.IsRetired,
        },
        Body.Report => new MemberReport((long)from.Report.Journal, new LogIndex(from.Report.Applied), from.Report.IsMember)
        {
            Version = Math.Max(Versions.Second, from.Report.Version),
            IsFull = from.Report.IsFull,
            Release = from.Report.Release,
        },
        Body.Hello => new Hello(from.Hello.Voters, from.Hello.IsMember, from.Hello.HasFounder ? new NodeId(from.Hello.Founder) : null,
            from.Hello.IsReply)
        {
            Journal = from.Hello.HasJournal ? (long)from.Hello.Journal : null,
            Pledge = from.Hello.Pledge is { } pledge ? FromProto(pledge) : null,
            Group = (long)from.Hello.Group,
            RestoredAt = from.Hello.RestoredAt,
            ExtraVoters = from.Hello.ExtraVoters,
            Zone = from.Hello.Zone,
            IsStopping = from.Hello.IsStopping,
            IsOnProbation = from.Hello.IsOnProbation,
            IsSearching = from.Hello.IsSearching,
            OldestGroup = (long)from.Hello.OldestGroup,
            Version = from.Hello.Version,
            Advice = Enum.IsDefined((Advice)from.Hello.Advice) ? (Advice)from.Hello.Advice : Advice.None,
        },
        Body.RunsElsewhere =>
            new RunsElsewhere(from.RunsElsewhere.Location, new TimeSpan(from.RunsElsewhere.HeardForTicks), from.RunsElsewhere.WinsTies),
        Body.GetReadiness => new GetReadiness(from.GetReadiness),
        Body.Ready => new Ready(from.Ready),
        Body.FetchVotes => FromProto(from.FetchVotes),
        Body.VotesPage =>
            new VotesPage(FromProto(from.VotesPage.Asked), from.VotesPage.IsMerged, RegisterMapping.FromProto(from.VotesPage.Votes)),
        _ => throw CommandMapping.Unknown("message about members"),
    };

    public static Proto.Membership ToProto(Membership membership)
    {
        var proto = new Proto.Membership
        {
            Group = (ulong)membership.Group,
            Lineage = (ulong)membership.Lineage,
            RestoredAt = membership.RestoredAt,
            Index = membership.Index.Value,
            Epoch = membership.Epoch,
            Level = membership.Level,
            HasSeats = membership is { Level: >= Versions.Sixth, HasSeats: true },
            Revision = membership.Revision,
            Configuration = membership.Configuration,
            Members = { membership.Members.Select(ToProto) },
            Target = { ToProto(membership.Target) },
            Former = { ToProto(membership.Former) },
            Retired = { ToProto(membership.Retired) },
        };
        if (membership.FirstLeader is { } leader)
            proto.FirstLeader = leader.Value;
        return proto;
    }

    public static Membership FromProto(Proto.Membership? from) => new()
    {
        Group = (long)CommandMapping.Whole(from).Group,
        Lineage = from.Level >= Versions.Third ? (long)from.Lineage : 0,
        RestoredAt = from.Level >= Versions.Fourth ? from.RestoredAt : 0,
        Index = new LogIndex(from.Level >= Versions.Fourth ? from.Index : 0),
        Epoch = from.Epoch,
        Level = Math.Max(Versions.First, from.Level),
        HasSeats = from is { Level: >= Versions.Sixth, HasSeats: true },
        Revision = from.Revision,
        Configuration = from.Configuration,
        FirstLeader = from.HasFirstLeader ? new NodeId(from.FirstLeader) : null,
        Members = [.. from.Members.Select(m =>
            new Member(new NodeId(m.Id), (MemberRole)m.Role, new LogIndex(m.Since), m.HasJournal ? (long)m.Journal : null))],
        Target = FromProto(from.Target),
        Former = FromProto(from.Former),
        Retired = FromProto(from.Retired),
    };

    public static Proto.Stamp ToProto(Stamp stamp)
    {
        var proto = new Proto.Stamp
        {
            Epoch = stamp.Epoch,
            Level = stamp.Level,

            // 2.0 recognizes a node with a seat by version 5 here, and reads the real version from the next field.
            Version = Math.Min(stamp.Version, stamp.IsSeated ? Versions.Fifth : Versions.Fourth),
            Format = stamp.Version >= Versions.Sixth ? stamp.Version : 0,
            GroupHasSeats = stamp is { Level: >= Versions.Sixth, GroupHasSeats: true },
            Lineage = (ulong)stamp.Lineage,
            RestoredAt = stamp.RestoredAt,
            IsAdopted = stamp.IsAdopted,
            IsProvisional = stamp.IsProvisional,
        };
        if (stamp.Group is { } group)
            proto.Group = (ulong)group;
        return proto;
    }

    public static Stamp FromProto(Proto.Stamp from) => new(from.HasGroup ? (long)from.Group : null, from.Epoch, from.Level, from.Version)
    {
        Version = Math.Max(from.Version, from.Format),
        IsSeated = from.Version == Versions.Fifth,
        GroupHasSeats = from.GroupHasSeats || from.Level == Versions.Fifth,
        Lineage = (long)from.Lineage,
        RestoredAt = from.RestoredAt,
        IsAdopted = from.IsAdopted,
        IsProvisional = from.IsProvisional,
    };

    public static Proto.FetchVotes ToProto(FetchVotes fetch) => new() { Configuration = fetch.Configuration, After = fetch.After };

    public static FetchVotes FromProto(Proto.FetchVotes from) => new(from.Configuration, from.After);

    public static IEnumerable<string> ToProto(ImmutableArray<NodeId> ids) => ids.Select(id => id.Value);

    public static ImmutableArray<NodeId> FromProto(IEnumerable<string> ids) => [.. ids.Select(id => new NodeId(id))];

    private static Proto.Member ToProto(Member member)
    {
        var proto = new Proto.Member { Id = member.Id.Value, Role = (int)member.Role, Since = member.Since.Value };
        if (member.Journal is { } journal)
            proto.Journal = (ulong)journal;
        return proto;
    }

    private static Proto.Hello ToProto(Hello hello)
    {
        var proto = new Proto.Hello
        {
            Voters = hello.Voters,
            IsMember = hello.IsMember,
            IsReply = hello.IsReply,
            Group = (ulong)hello.Group,
            RestoredAt = hello.RestoredAt,
            ExtraVoters = hello.ExtraVoters,
            Zone = hello.Zone,
            IsStopping = hello.IsStopping,
            IsOnProbation = hello.IsOnProbation,
            IsSearching = hello.IsSearching,
            OldestGroup = (ulong)hello.OldestGroup,
            Version = hello.Version,
            Advice = (int)hello.Advice,
        };
        if (hello.Founder is { } founder)
            proto.Founder = founder.Value;
        if (hello.Journal is { } journal)
            proto.Journal = (ulong)journal;
        if (hello.Pledge is { } pledge)
            proto.Pledge = ToProto(pledge);
        return proto;
    }

    private static Proto.MemberReport ToProto(MemberReport report) => new()
    {
        Journal = (ulong)report.Journal,
        Applied = report.Applied.Value,
        IsMember = report.IsMember,
        Version = report.Version > Versions.Second ? report.Version : 0,
        IsFull = report.IsFull,
        Release = report.Release,
    };

    private static Proto.MembershipNotice ToProto(MembershipNotice notice)
    {
        var proto = new Proto.MembershipNotice
        {
            Configuration = notice.Configuration,
            IsVoter = notice.IsVoter,
            IsRetired = notice.IsRetired,
        };
        if (notice.Journal is { } journal)
            proto.Journal = (ulong)journal;
        return proto;
    }
}
