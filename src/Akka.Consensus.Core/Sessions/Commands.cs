using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Sessions;

/// <summary>Opens a session, whose id is the index of this entry.</summary>
/// <param name="Client">The client that opens it.</param>
/// <param name="Nonce">Tells the client which of its attempts succeeded.</param>
/// <param name="TimeToLive">How long the session lives after its last keep-alive.</param>
internal sealed record OpenSession(ClientId Client, long Nonce, TimeSpan TimeToLive) : Command
{
    /// <summary>The secret that every request of the session must show.</summary>
    public ClientSecret Secret { get; init; }

    /// <summary>Whether an operator's client opens it. Then it is admitted even if the limits for other clients are reached.</summary>
    public bool IsOperators { get; init; }

    public override int Size => WireSize.Nesting + WireSize.Of(3, Client.Value) + ClientSecret.Size;

    public override bool IsSoundFrom(ClientId client) => Client == client && IsInRange(Nonce) && IsInRange(TimeToLive.Ticks);

    /// <inheritdoc/>
    /// <remarks>
    /// Each attempt of a client to open a session has its own nonce, but one success is enough. So the key does not contain the nonce.
    /// </remarks>
    public override CommandKey? FindKey() => new CommandKey(typeof(OpenSession), Client, 0, 0, Secret);

    public override Command AskedBy(bool isOperators) => IsOperators && !isOperators ? this with { IsOperators = false } : this;

    public override void AddTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add(IsOperators ? 9 : 1);
        fingerprint.Add(Client.Value);
        fingerprint.Add(Nonce);
        fingerprint.Add(TimeToLive.Ticks);
        fingerprint.Add(unchecked((long)Secret.High));
        fingerprint.Add(unchecked((long)Secret.Low));
    }
}

/// <summary>Closes a session for its client, and releases everything that the session holds.</summary>
internal sealed record CloseSession(ClientId Client, SessionId Session) : Command
{
    /// <summary>
    /// Whether the client has already lost the session by its own clock, and closes it only so that others need not wait for the leader to
    /// notice. Then the locks of the session count as lost, not as released.
    /// </summary>
    public bool IsLost { get; init; }

    /// <summary>The secret of the session. With a wrong one the command does nothing.</summary>
    public ClientSecret Secret { get; init; }

    public override int Size => WireSize.Nesting + WireSize.Of(2, Client.Value) + ClientSecret.Size;

    public override bool IsSoundFrom(ClientId client) => Client == client && IsInRange(Session.Value);

    public override CommandKey? FindKey() => new CommandKey(typeof(CloseSession), Client, Session.Value, 0, Secret);

    public override void AddTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add(IsLost ? 8 : 2);
        fingerprint.Add(Client.Value);
        fingerprint.Add(Session.Value);
        fingerprint.Add(unchecked((long)Secret.High));
        fingerprint.Add(unchecked((long)Secret.Low));
    }
}

/// <summary>Ends a session, because the leader has not heard from it for its time to live.</summary>
internal sealed record ExpireSession(SessionId Session) : Command
{
    public override int Size => WireSize.Of(1);

    public override void AddTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add(3);
        fingerprint.Add(Session.Value);
    }
}

/// <summary>A request of a session. It is carried out exactly once, even if the log contains it several times.</summary>
/// <param name="Session">The session.</param>
/// <param name="Sequence">Its number within the session, from 1.</param>
/// <param name="Acknowledged">The client has received the answers to all requests up to this number, so they can be dropped.</param>
/// <param name="Body">The content of the request.</param>
internal sealed record SessionRequest(SessionId Session, long Sequence, long Acknowledged, Request Body) : Command
{
    /// <summary>The secret of the session. With a wrong one the request does nothing.</summary>
    public ClientSecret Secret { get; init; }

    public override int Size => WireSize.Nesting + WireSize.Of(3) + Body.Size + ClientSecret.Size;

    /// <summary>Whether its values are within the limits, so that every voter can read it from a message.</summary>
    public bool IsBounded => IsInRange(Session.Value) && IsInRange(Sequence) && IsInRange(Acknowledged) && Body.IsBounded;

    public override bool IsSoundFrom(ClientId client) => IsBounded;

    public override CommandKey? FindKey() => new CommandKey(typeof(SessionRequest), default, Session.Value, Sequence, Secret);

    public override bool MayBeSlow() => Body.MayBeSlow();

    public override Command InFormat(int format) =>
        Body.InFormat(format) is var body && ReferenceEquals(body, Body) ? this : this with { Body = body };

    public override IMessage? FindRefusal() => Body.IsForOperators ? new NotPermitted(Session, Sequence) : null;

    public override void AddTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add(4);
        fingerprint.Add(Session.Value);
        fingerprint.Add(Sequence);
        fingerprint.Add(Acknowledged);
        fingerprint.Add(unchecked((long)Secret.High));
        fingerprint.Add(unchecked((long)Secret.Low));
        Body.AddTo(ref fingerprint);
    }
}
