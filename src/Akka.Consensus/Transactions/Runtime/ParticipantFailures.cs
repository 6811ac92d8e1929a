using System.Data.Common;
using System.Runtime.Serialization;
using System.Text;
using Akka.Pattern;

namespace Akka.Consensus.Transactions.Runtime;

/// <summary>Classifies and describes the exceptions that keep a participant from starting or writing.</summary>
internal static class ParticipantFailures
{
    /// <summary>Completes the sentence "The participant X".</summary>
    public static string Describe(string symptom, Exception cause)
    {
        var root = cause.GetBaseException();
        return ParticipantCondition.Shorten($"{symptom}. {root.GetType().Name}: {Security.SecretText.Hide(root.Message)}");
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
}
