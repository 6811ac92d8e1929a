using Akka.Consensus.Core;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;
using Google.Protobuf;
using Body = Akka.Consensus.Serialization.Proto.StateMachineAnswer.BodyOneofCase;
using CommandBody = Akka.Consensus.Serialization.Proto.MachineCommand.BodyOneofCase;

namespace Akka.Consensus.Serialization;

/// <summary>Maps the commands and queries for the application's state machines, their answers, and their reports.</summary>
internal static class StateMachineMapping
{
    public static Proto.ForStateMachine ToProto(string name, Value content) =>
        new() { Name = name, Content = UnsafeByteOperations.UnsafeWrap(content.Bytes) };

    public static ApplyCommand FromProto(Proto.ForStateMachine apply) => new(apply.Name, Value.Wrap(EventMapping.ArrayOf(apply.Content)));

    public static Proto.StateMachineQuery ToProto(StateMachineQuery query) => new()
    {
        Client = query.Client.Value,
        IsForwarded = query.IsForwarded,
        Id = query.Id,
        Question = ToProto(query.StateMachine, query.Question),
        IsLinearizable = query.IsLinearizable,
    };

    public static StateMachineQuery FromProto(Proto.StateMachineQuery query) => new(new ClientId(query.Client), query.Id,
        query.Question.Name, new Value(query.Question.Content.Span), query.IsLinearizable)
    {
        IsForwarded = query.IsForwarded,
    };

    /// <summary>Maps an answer of an application's state machine; null for any other answer.</summary>
    public static Proto.StateMachineAnswer? ToProto(Answer answer) => answer switch
    {
        CommandResult { Result: var result } => new Proto.StateMachineAnswer { Result = ByteString.CopyFrom(result.Bytes.Span) },
        CommandFailed => new Proto.StateMachineAnswer { Failed = new Proto.Empty() },
        NoSuchStateMachine { Reason: >= Refusal.NoMap and var reason } =>
            new Proto.StateMachineAnswer { Unknown = new Proto.Empty(), MapRefusal = (int)reason },
        NoSuchStateMachine refused => new Proto.StateMachineAnswer { Unknown = new Proto.Empty(), Refusal = (int)refused.Reason },
        _ => null,
    };

    public static Answer FromProto(Proto.StateMachineAnswer answer) => answer.BodyCase switch
    {
        Body.Result => new CommandResult(new Value(answer.Result.Span)),
        Body.Failed => new CommandFailed(),
        Body.Unknown => new NoSuchStateMachine((Refusal)Math.Max(answer.Refusal, answer.MapRefusal)),
        _ => throw CommandMapping.Unknown("answer"),
    };

    public static Proto.MachineCommand ToProto(MachineCommand command)
    {
        Proto.MachineCommand proto = command switch
        {
            CheckMachine { Terms: var (version, locale, limit) } =>
                new() { Check = new() { Version = version, Locale = locale, MaxBytes = limit } },
            SkipCommand skip => new() { Skip = skip.Index.Value },
            HoldCommand hold => new() { Hold = new() { Index = hold.Index.Value, Round = hold.Round.Value } },
            ResumeMachine => new() { Resume = new() },
            EnrollInstance enroll => new() { Enroll = enroll.Instance },
            RetireMachine => new() { Retire = new() },
            ForgetMachine => new() { Forget = new() },
            RepairMachine(_, var source, var check, var digest) =>
                new() { Repair = new() { Source = source.Value, Checked = check.Value, Digest = unchecked((ulong)digest) } },
            _ => throw CommandMapping.Unknown("command"),
        };
        (proto.Name, proto.Request) = (command.Name, command.Request);
        return proto;
    }

    public static MachineCommand FromProto(Proto.MachineCommand from)
    {
        MachineCommand command = from.BodyCase switch
        {
            CommandBody.Check => new CheckMachine(from.Name, new MachineTerms(from.Check.Version, from.Check.Locale, from.Check.MaxBytes)),
            CommandBody.Skip => new SkipCommand(from.Name, new LogIndex(from.Skip)),
            CommandBody.Hold => new HoldCommand(from.Name, new LogIndex(from.Hold.Index), new LogIndex(from.Hold.Round)),
            CommandBody.Resume => new ResumeMachine(from.Name),
            CommandBody.Enroll => new EnrollInstance(from.Name, from.Enroll),
            CommandBody.Retire => new RetireMachine(from.Name),
            CommandBody.Forget => new ForgetMachine(from.Name),
            CommandBody.Repair => new RepairMachine(from.Name, new NodeId(from.Repair.Source), new LogIndex(from.Repair.Checked),
                unchecked((long)from.Repair.Digest)),
            _ => throw CommandMapping.Unknown("command"),
        };
        return command with { Request = from.Request };
    }

    public static bool TryWrite(Core.IMessage message, Proto.Packet to)
    {
        if (message is MachineReports reports)
            to.MachineReports = new Proto.MachineReports { Reports = { reports.Reports.Select(ToProto) } };
        return message is MachineReports;
    }

    public static Proto.MachineReport ToProto(MachineReport report)
    {
        var proto = new Proto.MachineReport
        {
            Node = report.Node.Value,
            Name = report.Name,
            Condition = (int)report.Condition,
            Problem = report.Problem,
            Version = report.Version,
            VersionInEffect = report.VersionInEffect,
            Bytes = report.Bytes,
            MaxBytes = report.Limit,
            Backlog = report.Backlog,
            Checked = report.Checked.Value,
            SaveTicks = Math.Min(report.SaveTime.Ticks, TimeSpan.TicksPerDay),
            IsSuspect = report.IsSuspect,
            LacksLocale = report.LacksLocale,
            StuckAt = report.StuckAt.Value,
            IsCatchingUp = report.IsCatchingUp,
            NewInstance = report.NewInstance,
            UnknownUpTo = report.UnknownUpTo.Value,
            IsHeld = report.IsHeld,
            ConfirmedRound = report.ConfirmedRound.Value,
        };
        if (report.Digest is { } digest)
            proto.Digest = unchecked((ulong)digest);
        return proto;
    }

    public static MachineReport FromProto(Proto.MachineReport from) =>
        new(new NodeId(from.Node), from.Name, (StateMachineCondition)from.Condition)
        {
            Problem = from.Problem,
            Version = from.Version,
            VersionInEffect = from.VersionInEffect,
            Bytes = from.Bytes,
            Limit = from.MaxBytes,
            Backlog = from.Backlog,
            Checked = new LogIndex(from.Checked),
            Digest = from.HasDigest ? unchecked((long)from.Digest) : null,
            SaveTime = TimeSpan.FromTicks(from.SaveTicks),
            IsSuspect = from.IsSuspect,
            LacksLocale = from.LacksLocale,
            StuckAt = new LogIndex(from.StuckAt),
            IsCatchingUp = from.IsCatchingUp,
            NewInstance = from.NewInstance,
            UnknownUpTo = new LogIndex(from.UnknownUpTo),
            IsHeld = from.IsHeld,
            ConfirmedRound = new LogIndex(from.ConfirmedRound),
        };
}
