using System.Diagnostics.CodeAnalysis;
using System.Runtime.Serialization;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Migrations;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;
using Google.Protobuf.Collections;

namespace Akka.Consensus.Serialization;

/// <summary>Maps commands, ballots and journal marks to protobuf and back.</summary>
internal static class CommandMapping
{
    public static Proto.Ballot ToProto(Ballot ballot) =>
        new() { Round = ballot.Round, Node = ballot.Node.Value, Configuration = ballot.Configuration };

    public static Ballot FromProto(Proto.Ballot? ballot) => new(Whole(ballot).Round, new NodeId(ballot.Node), ballot.Configuration);

    public static Proto.ClientSecret ToProto(ClientSecret secret) => new() { High = secret.High, Low = secret.Low };

    public static ClientSecret FromProto(Proto.ClientSecret? secret) =>
        secret is null ? default : new ClientSecret(secret.High, secret.Low);

    public static Proto.JournalMark ToProto(JournalMark mark) => new() { Incarnation = (ulong)mark.Incarnation, Position = mark.Position };

    public static JournalMark FromProto(Proto.JournalMark? mark) => new((long)Whole(mark).Incarnation, mark.Position);

    public static void AddTo(RepeatedField<Proto.Command> field, IReadOnlyList<Command> commands)
    {
        field.Capacity = commands.Count;
        foreach (var command in commands)
            field.Add(ToProto(command));
    }

    public static Command[] FromProto(RepeatedField<Proto.Command> field)
    {
        var commands = new Command[field.Count];
        for (var i = 0; i < commands.Length; i++)
            commands[i] = FromProto(field[i]);
        return commands;
    }

    private static Proto.Command ToProto(Command command) => command switch
    {
        OpenSession open => new Proto.Command
        {
            OpenSession = new Proto.OpenSession
            {
                Client = open.Client.Value,
                Nonce = open.Nonce,
                TimeToLiveTicks = open.TimeToLive.Ticks,
                Secret = ToProto(open.Secret),
                IsOperators = open.IsOperators,
            },
        },
        CloseSession close => new Proto.Command
        {
            CloseSession = new Proto.CloseSession
            {
                Client = close.Client.Value,
                Session = close.Session.Value,
                Secret = ToProto(close.Secret),
                IsLost = close.IsLost,
            },
        },
        ExpireSession expire => new Proto.Command { ExpireSession = expire.Session.Value },
        ReportSessionIdle note => new Proto.Command
        {
            ReportSessionIdle = new Proto.ReportSessionIdle { Session = note.Session.Value, LengthTicks = note.Length.Ticks },
        },
        SessionRequest request => new Proto.Command { Request = ToProto(request) },
        InstallStateMachine install => new Proto.Command
        {
            InstallStateMachine = new Proto.InstallStateMachine { Name = install.Name, Kind = install.Kind },
        },
        MachineCommand managed => new Proto.Command { Machine = StateMachineMapping.ToProto(managed) },
        Reconfigure change => new Proto.Command
        {
            Reconfigure = new Proto.Reconfigure { Next = MembershipMapping.ToProto(change.Next), IsStopSign = change.IsStopSign },
        },
        BeginEpoch begin => new Proto.Command { BeginEpoch = begin.Epoch, EpochFloor = begin.Floor },
        RaiseTokens raise => new Proto.Command { RaiseTokens = raise.Floor },
        EndDelay end => new Proto.Command { EndDelay = end.Token.Value, EndDelayAt = end.At.Value },
        Format1Entry old => new Proto.Command { OfFirstRelease = Wrap(ToProto(old.Command)) },
        _ => throw new SerializationException($"{command.GetType()} is not a known command."),
    };

    private static Command FromProto(Proto.Command command) => command.BodyCase switch
    {
        Proto.Command.BodyOneofCase.OpenSession => new OpenSession(new ClientId(command.OpenSession.Client), command.OpenSession.Nonce,
            TimeSpan.FromTicks(command.OpenSession.TimeToLiveTicks))
        {
            Secret = FromProto(command.OpenSession.Secret),
            IsOperators = command.OpenSession.IsOperators,
        },
        Proto.Command.BodyOneofCase.CloseSession => new CloseSession(new ClientId(command.CloseSession.Client),
            new SessionId(command.CloseSession.Session))
        {
            Secret = FromProto(command.CloseSession.Secret),
            IsLost = command.CloseSession.IsLost,
        },
        Proto.Command.BodyOneofCase.ExpireSession => new ExpireSession(new SessionId(command.ExpireSession)),
        Proto.Command.BodyOneofCase.ReportSessionIdle => new ReportSessionIdle(new SessionId(command.ReportSessionIdle.Session),
            TimeSpan.FromTicks(command.ReportSessionIdle.LengthTicks)),
        Proto.Command.BodyOneofCase.Request => FromProto(command.Request),
        Proto.Command.BodyOneofCase.EndDelay => new EndDelay(new FencingToken(command.EndDelay), new LogIndex(command.EndDelayAt)),
        Proto.Command.BodyOneofCase.InstallStateMachine =>
            new InstallStateMachine(command.InstallStateMachine.Name, command.InstallStateMachine.Kind),
        Proto.Command.BodyOneofCase.Machine => StateMachineMapping.FromProto(command.Machine),
        Proto.Command.BodyOneofCase.Reconfigure =>
            new Reconfigure(MembershipMapping.FromProto(command.Reconfigure.Next), command.Reconfigure.IsStopSign),
        Proto.Command.BodyOneofCase.BeginEpoch => new BeginEpoch(command.BeginEpoch) { Floor = command.EpochFloor },
        Proto.Command.BodyOneofCase.RaiseTokens => new RaiseTokens(command.RaiseTokens),
        Proto.Command.BodyOneofCase.OfFirstRelease => new Format1Entry(FromProto(Unwrap(command.OfFirstRelease))),
        _ => throw Unknown("command"),
    };

    private static Proto.EntryOfFirstRelease Wrap(Proto.Command command) => command.BodyCase switch
    {
        Proto.Command.BodyOneofCase.OpenSession => new() { OpenSession = command.OpenSession },
        Proto.Command.BodyOneofCase.CloseSession => new() { CloseSession = command.CloseSession },
        Proto.Command.BodyOneofCase.Request => new() { Request = command.Request },
        Proto.Command.BodyOneofCase.EndDelay => new() { EndDelay = command.EndDelay },
        _ => throw Unknown("command of format 1"),
    };

    private static Proto.Command Unwrap(Proto.EntryOfFirstRelease old) => old.BodyCase switch
    {
        Proto.EntryOfFirstRelease.BodyOneofCase.OpenSession => new() { OpenSession = old.OpenSession },
        Proto.EntryOfFirstRelease.BodyOneofCase.CloseSession => new() { CloseSession = old.CloseSession },
        Proto.EntryOfFirstRelease.BodyOneofCase.Request => new() { Request = old.Request },
        Proto.EntryOfFirstRelease.BodyOneofCase.EndDelay => new() { EndDelay = old.EndDelay },
        _ => throw Unknown("command of format 1"),
    };

    private static Proto.SessionRequest ToProto(SessionRequest request)
    {
        var proto = new Proto.SessionRequest
        {
            Session = request.Session.Value,
            Sequence = request.Sequence,
            Acknowledged = request.Acknowledged,
            Name = request.Body is LockRequest about ? about.Name : "",
            Secret = ToProto(request.Secret),
        };
        switch (request.Body)
        {
            case Acquire acquire:
                proto.AcquireWaits = acquire.Waits;
                proto.Caller = ContentionMapping.ToProto(acquire.Caller);
                if (!acquire.IsPlain)
                    proto.Details = DemandMapping.ToProto(acquire);
                break;
            case Release release:
                proto.ReleaseToken = release.Token.Value;
                proto.ReleasedSequence = release.Sequence;
                proto.ReleaseIsLost = release.IsLost;
                if (release.Note is { } note)
                    proto.ReleaseNote = note;
                break;
            case ForceRelease force:
                proto.ForceRelease = new Proto.ForceRelease { Token = force.Token.Value, By = force.By, Target = (int)force.Target };
                break;
            case EndSession end:
                proto.EndSession = new Proto.EndSession { Session = end.Session.Value, By = end.By };
                break;
            case CancelAcquire cancel:
                proto.CancelSequence = cancel.Sequence;
                break;
            case ApplyCommand apply:
                proto.Apply = StateMachineMapping.ToProto(apply.StateMachine, apply.Command);
                break;
            case OpenMap open:
                proto.OpenMap = new Proto.OpenMap { Name = open.Name, MayCreate = open.MayCreate };
                break;
            case RefuseCommand refused:
                proto.Refuse = (int)refused.Reason;
                break;
            default:
                throw new SerializationException($"{request.Body.GetType()} is not a known request.");
        }

        return proto;
    }

    private static SessionRequest FromProto(Proto.SessionRequest request)
    {
        Request body = request.BodyCase switch
        {
            Proto.SessionRequest.BodyOneofCase.AcquireWaits => DemandMapping.FromProto(
                new Acquire(request.Name, request.AcquireWaits) { Caller = ContentionMapping.FromProto(request.Caller) }, request.Details),
            Proto.SessionRequest.BodyOneofCase.ReleaseToken =>
                new Release(request.Name, request.ReleasedSequence, new FencingToken(request.ReleaseToken))
                {
                    Note = request.HasReleaseNote ? request.ReleaseNote : null,
                    IsLost = request.ReleaseIsLost,
                },
            Proto.SessionRequest.BodyOneofCase.ForceRelease => new ForceRelease(request.Name, new FencingToken(request.ForceRelease.Token),
                request.ForceRelease.By)
            {
                Target = (ForceTarget)request.ForceRelease.Target,
            },
            Proto.SessionRequest.BodyOneofCase.EndSession =>
                new EndSession(new SessionId(request.EndSession.Session), request.EndSession.By),
            Proto.SessionRequest.BodyOneofCase.CancelSequence => new CancelAcquire(request.Name, request.CancelSequence),
            Proto.SessionRequest.BodyOneofCase.Apply => StateMachineMapping.FromProto(request.Apply),
            Proto.SessionRequest.BodyOneofCase.OpenMap => new OpenMap(request.OpenMap.Name, request.OpenMap.MayCreate),
            Proto.SessionRequest.BodyOneofCase.Refuse => new RefuseCommand((Refusal)request.Refuse),
            _ => throw Unknown("request"),
        };
        return new SessionRequest(new SessionId(request.Session), request.Sequence, request.Acknowledged, body)
        {
            Secret = FromProto(request.Secret),
        };
    }

    /// <summary>Returns a required part of a message, or throws if it is missing.</summary>
    public static T Whole<T>([NotNull] T? part)
        where T : class =>
            part ?? throw new SerializationException($"The received or stored message is incomplete. It lacks a {typeof(T).Name}.");

    public static SerializationException Unknown(string what) =>
        new($"The {what} is of an unknown kind. It was written by a newer version of Akka.Consensus.");
}
