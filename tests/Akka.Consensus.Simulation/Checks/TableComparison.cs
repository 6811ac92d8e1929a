using Akka.Consensus.Core;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Simulation.Checks;

/// <summary>Compares a state machine with what the reference had at an index.</summary>
internal static class TableComparison
{
    private const string ProbeName = "lock that nobody else wants";

    /// <summary>Describes how a table differs from the reference; null if it does not.</summary>
    public static string? Difference(SessionTable table, LockHistory history, LogIndex index)
    {
        var locks = table.Locks;
        var expected = history.NamesAt(index);
        var names = locks.Names.Where(n => locks.HoldersOf(n).Any() || locks.WaitingFor(n).Any());
        if (!names.ToHashSet(StringComparer.Ordinal).SetEquals(expected))
            return $"locks in use: {string.Join(", ", locks.Names)}";
        foreach (var name in expected)
        {
            var line = history.LineAt(index, name);
            if (!locks.HoldersOf(name).Select(WithoutTime).SequenceEqual(line.Holders)
                || !locks.WaitingFor(name).Select(WithoutTime).SequenceEqual(line.Waiting))
                return $"{name}: held by {string.Join(", ", locks.HoldersOf(name))}, awaited by {string.Join(", "
                    + "", locks.WaitingFor(name))}";
        }

        var sessions = history.Sessions.At(index);
        if (!table.Sessions.Select(s => new ListedSession(s, locks.CountOf(s.Session))).SequenceEqual(sessions))
            return $"sessions {string.Join(", ", table.Sessions)}";
        var keptBack = locks.Delays.Select(d => new ReferenceLoss(d.Token, d.Name, d.Duration)).ToHashSet();
        return keptBack.SetEquals(history.KeptBackAt(index)) ? null : $"kept back: {string.Join(", ", keptBack)}";
    }

    /// <summary>
    /// Describes a wrong answer of a table that was restored from a snapshot. A repeated request must get its first answer if the client
    /// may still need it, and the next grant must get the next token. This changes the table.
    /// </summary>
    public static string? WrongAnswer(SessionTable table, LockHistory history, LogIndex index)
    {
        table.Answer(new Effects());
        foreach (var (owner, first) in history.Answers)
        {
            if (table.Find(owner.Session) is null || history.AnsweredAt(new SessionAnswer(owner.Session, owner.Sequence, first)) > index)
                continue;

            // This request is answered with 'not held' if it is executed, which must not happen.
            var again = Ask(table, index.Next,
                new SessionRequest(owner.Session, owner.Sequence, 0,
                    new Release("", 0, default))
                { Secret = history.Sessions.SecretOf(owner.Session) });
            var isForgotten = owner.Sequence <= history.Sessions.AcknowledgedAt(owner.Session, index);
            if (isForgotten ? again is not null : again != first)
                return $"{again} to {owner}, which was answered by {first}";
        }

        table.Apply(index.Next, new OpenSession(new ClientId("probe"), 1, TimeSpan.FromSeconds(1)), new Effects());
        var granted = Ask(table, LogIndex.Zero,
            new SessionRequest(new SessionId(index.Next.Value), 1, 0, new Acquire(ProbeName, Waits: false)));
        var next = new FencingToken(history.HighestTokenAt(index).Value + 1);
        return granted is Granted { Token: var token } && token == next ? null : $"{granted} where {next} is the next token";
    }

    private static Answer? Ask(SessionTable table, LogIndex index, SessionRequest request)
    {
        var effects = new Effects();
        table.Apply(index, request, effects);
        table.Answer(effects);
        return effects.Items.Select(e => e.Message).OfType<SessionAnswers>().SelectMany(a => a.Items)
            .Where(a => a.Session == request.Session && a.Sequence == request.Sequence).Select(a => a.Answer).FirstOrDefault();
    }

    private static ClaimView WithoutTime(ClaimView claim) => claim with { Since = null };
}
