using System.Collections.Concurrent;
using System.Data.Common;
using System.Runtime.Serialization;
using System.Text;
using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Backpressure;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Internals;
using Akka.Pattern;

namespace Akka.Consensus.Transactions.Runtime;

/// <summary>
/// The participants of this process that have just failed to start or to write, for a reason that a retry will not remove. An outage of
/// the journal is no such reason: its calls must wait, and its decisions must be repeated. Thread-safe.
/// </summary>
internal sealed class ParticipantFailures(ExtendedActorSystem system) : IExtension
{
    private const int Capacity = 1000;

    // One bad row fails a whole batch, with the rows of other participants.
    private const int MinFailedWrites = 3;

    // A query follows a message that has made the participant try again. An older failure may have been repaired on another node.
    private static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(5);

    private readonly OrderedDictionary<string, Failure> _failures = [];
    private readonly ConcurrentDictionary<string, TimeSpan> _journalsWorkedAt = [];
    private readonly Lock _lock = new();

    private sealed record Failure(string Cause, TimeSpan At, int FailedWrites = 0);

    public static ParticipantFailures Of(ActorSystem system) => SystemExtension<ParticipantFailures>.Of(system, s => new(s));

    /// <summary>Completes the sentence "The participant X".</summary>
    public static string Describe(string symptom, Exception cause)
    {
        var root = cause.GetBaseException();
        return Shorten($"{symptom}. {root.GetType().Name}: {Security.SecretText.Hide(root.Message)}");
    }

    /// <summary>Whether a journal cannot read or write an id or an event, however often it tries.</summary>
    public static bool IsAboutData(Exception? cause) => cause is not (null or OpenCircuitException)
        && (cause is SerializationException || IsRefusedByDatabase(cause) || IsAboutData(cause.InnerException));

    /// <summary>Whether a database has refused a value. SQL's classes 22 and 54 are invalid data and exceeded limits.</summary>
    public static bool IsRefusedByDatabase(Exception? cause) => cause switch
    {
        // An open circuit breaker wraps the failure that has opened it, which may be that of another participant.
        null or OpenCircuitException => false,
        AggregateException several => several.InnerExceptions.Any(IsRefusedByDatabase),
        EncoderFallbackException or DbException { SqlState: ['2', '2', ..] or ['5', '4', ..] } => true,

        // SQL Server has no SQLSTATE. These are its errors for a text that is too long.
        DbException { SqlState: null } sql => sql.GetType().GetProperty("Number")?.GetValue(sql) is 2628 or 8152,
        _ => IsRefusedByDatabase(cause.InnerException),
    };

    public void Add(string name, bool isWrite, Exception cause, bool isLasting)
    {
        if (isLasting)
            Put(name, Describe(isWrite ? "cannot write to its journal" : "cannot recover", cause), isWrite);
    }

    public void AddRefusal(string name, string symptom) => Put(name, Shorten(symptom), isWrite: false);

    /// <summary>Takes the failure of any actor's constructor. A stopped actor has lost its type, so it may be a participant.</summary>
    public void AddFailedCreation(IActorRef actor, Exception cause)
    {
        if (actor.IsRemote())
            return;
        var name = MovableParticipants.NameOf(actor)
            ?? ParticipantSupervision.PathOf(actor).ToStringWithAddress(system.Provider.DefaultAddress);
        Put(name, Describe("cannot be created", cause), isWrite: false);
    }

    /// <summary>A participant has recovered. Failed writes count until it has also written.</summary>
    public void Clear(string name, bool hasWritten)
    {
        lock (_lock)
        {
            if (hasWritten || _failures.GetValueOrDefault(name)?.FailedWrites == 0)
                _failures.Remove(name);
        }
    }

    /// <summary>Some participant has recovered from this journal plugin, or has written to it.</summary>
    public void JournalWorked(string plugin) => _journalsWorkedAt[plugin] = Clock.Now;

    public bool HasJournalWorked(string plugin, TimeSpan since) => _journalsWorkedAt.TryGetValue(plugin, out var at) && at > since;

    /// <returns>Null if no lasting failure is known.</returns>
    public string? FindLasting(string name)
    {
        lock (_lock)
        {
            return _failures.GetValueOrDefault(name) is { FailedWrites: 0 or >= MinFailedWrites } last && Clock.Now - last.At < Lifetime
                ? last.Cause
                : null;
        }
    }

    /// <summary>The latest lasting failures.</summary>
    public List<ParticipantFault> ListLasting(int count)
    {
        lock (_lock)
        {
            return
            [
                .. _failures.Keys.Where(name => PlainText.IsValid(name, Transaction.MaxNameLength))
                    .Select(name => new ParticipantFault(name, FindLasting(name))).Where(fault => fault.Cause is not null).TakeLast(count),
            ];
        }
    }

    private static string Shorten(string cause) => PlainText.Shorten(cause, Transaction.MaxReasonLength);

    private void Put(string name, string cause, bool isWrite)
    {
        lock (_lock)
        {
            _failures.Remove(name, out var before);
            _failures.Add(name, new Failure(cause, Clock.Now, isWrite ? (before?.FailedWrites ?? 0) + 1 : 0));
            if (_failures.Count > Capacity)
                _failures.RemoveAt(0);
        }
    }
}
