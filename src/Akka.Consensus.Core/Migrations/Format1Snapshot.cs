using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Migrations;

/// <summary>Translates a snapshot of format 1, that of the first release, into the layout of format 2, field by field.</summary>
internal sealed class Format1Snapshot
{
    private const long OldLayout = 2;
    private const long NewLayout = 5;

    private readonly StateReader _old;
    private readonly StateWriter _new = new();

    private Format1Snapshot(byte[] state) => _old = new StateReader(state);

    /// <summary>The translation of an intact snapshot of format 1, whose checksum covers only the state; null for any other.</summary>
    /// <remarks>It has the old fingerprint of the log, so it fits only a log that <see cref="Format1Entry.Migrate"/> has marked.</remarks>
    public static Snapshot? Migrate(Snapshot stored) =>
        stored.Checksum == Snapshot.ChecksumOf(stored.State.Join().Span) && new StateReader(stored.State.Head).ReadNumber() == OldLayout
            ? Snapshot.Of(stored.Index, stored.Log, new Format1Snapshot(stored.State.ToArray()).Translate())
            : null;

    private byte[] Translate()
    {
        _old.ReadNumber();
        _new.Write(NewLayout);

        // Revoked grants have moved from their sessions to the lock table.
        List<(long Session, long Request, string By)> revoked = [];
        Each(() =>
        {
            var session = Session();
            for (var count = _old.ReadCount(); count > 0; count--)
                revoked.Add((session, _old.ReadNumber(), _old.ReadText()));
        });
        _new.Write(revoked.Count);
        foreach (var (session, request, by) in revoked)
        {
            _new.Write(session);
            _new.Write(request);
            _new.Write(by);
        }

        Number(); // the last token
        Each(Lock);
        Each(Delay);
        return _new.ToArray();
    }

    private long Session()
    {
        var id = Number();
        Text(); // the client
        Number(); // its time to live
        _new.Write(0); // no secret, in two halves
        _new.Write(0);
        Numbers(3); // since when and for how long it is idle, and what it has acknowledged
        Each(() =>
        {
            Number(); // the request
            _new.Write(0); // the answer is the lock table's
            Answer();
        });
        return id;
    }

    /// <summary>The kinds are those of <see cref="Locks.AnswerCodec"/>.</summary>
    private void Answer()
    {
        switch (Number())
        {
            case 1:
                Number();
                Each(() => Number());
                OptionalText();
                break;
            case 2:
                Number();
                break;
            case 3 or 10 or 11:
                Text();
                break;
            case 8:
                _new.Write(0); // which limit was reached was not stored
                break;
            case 9:
                Text();
                Number();
                break;
        }
    }

    private void Lock()
    {
        Text();
        Number(); // its permits
        Each(Claim); // the holders
        Each(Claim); // the waiters
    }

    private void Claim()
    {
        Numbers(2); // the session and the request
        if (Number() != 0)
            return; // a claim on several locks is written with its first one
        Numbers(2); // the owner and the delay
        OptionalText();
        OptionalText();
        Each(() => Numbers(3)); // mode, count and token
    }

    private void Delay()
    {
        Number();
        Text();
        Number();
        _new.Write(""); // who lost the lock, and at which index, was not stored
        _new.Write(0);
    }

    private void Each(Action item)
    {
        for (var count = Number(); count > 0; count--)
            item();
    }

    private long Number()
    {
        var number = _old.ReadNumber();
        _new.Write(number);
        return number;
    }

    private void Numbers(int count)
    {
        for (var i = 0; i < count; i++)
            Number();
    }

    private void Text() => _new.Write(_old.ReadText());

    private void OptionalText() => _new.WriteOptional(_old.ReadOptionalText());
}
