using System.Data.Common;
using System.Net.Sockets;
using System.Runtime.Serialization;
using Akka.Pattern;

namespace Akka.Consensus.Journal;

/// <summary>Explains problems with a journal to an operator, for any kind of store.</summary>
internal static class JournalFailures
{
    /// <summary>Begins the remedy of <see cref="Damaged"/>.</summary>
    public const string MustNotVote = "This node must not vote.";

    /// <summary>The journal's content is damaged.</summary>
    /// <param name="journal">The journal's file or database.</param>
    /// <param name="found">What was found.</param>
    /// <param name="cause">The database's error; null if there is none.</param>
    public static JournalCorruptException Damaged(string journal, string found, Exception? cause = null) => new(
        $"The journal '{journal}' is damaged: {found}. {MustNotVote} The group stays available while a majority of its voters "
        + "runs. Do not delete or repair the journal, or replace it with an older copy, because the node would lose its votes. Keep it for "
        + "diagnosis. If this node has a name, move its whole data directory aside, and start it with an empty one. With fixed ids, "
        + "leave this node stopped, start another with --join, a new id and an empty data directory, and run "
        + "`akka-consensus members replace OLD-ID --with NEW-ID`.", cause);

    /// <summary>The journal ends earlier than it did before.</summary>
    /// <param name="journal">The journal's file or database.</param>
    /// <param name="mark">The path of the high-water mark.</param>
    /// <param name="persistenceId">The role whose rows are missing.</param>
    /// <param name="last">The number of the role's last row.</param>
    /// <param name="marked">The number of the row that was on disk.</param>
    public static JournalCorruptException Truncated(string journal, string mark, string persistenceId, long last, long marked) =>
        Damaged(journal,
        $"it ends with row {last} of '{persistenceId}', but '{mark}' records that row {marked} was on disk (the journal is truncated, or "
        + "is an older copy)");

    /// <summary>A former store has rows of this voter that its data directory does not know.</summary>
    public static JournalException OtherDirectory(string journal, JournalSettings settings) => new(
        $"The journal '{journal}' has rows of the voter '{settings.Voter}' that belong to another data directory than "
        + $"'{Path.GetFullPath(settings.DataDirectory)}'. They may be outdated, or in use. Start this voter with its own directory. If "
        + "that is lost, replace the voter with one that has a new id.");

    /// <summary>See <see cref="Files.OwnFile"/>.</summary>
    public static JournalException Link(string file) => new($"{file} is a link, and links are not followed. "
        + "Put the file itself there, or set akka.consensus.data-dir to the directory that contains it.");

    /// <summary>The journal is intact, but was written by a version of this library whose format this one cannot read.</summary>
    /// <param name="journal">The journal's file or database.</param>
    /// <param name="row">The row.</param>
    /// <param name="version">The version that wrote it.</param>
    /// <param name="cause">The error on reading; null if there is none.</param>
    public static JournalException OtherVersion(string journal, string row, string version, Exception? cause = null) => new(
        $"The journal '{journal}' cannot be read: {row} was written by {version} of Akka.Consensus. Start that version again.", cause);

    /// <summary>
    /// Finds the cause in a journal plugin's failure that proves damage. Null for a transient failure, such as a busy or full disk.
    /// </summary>
    /// <param name="failure">The exception of the plugin.</param>
    /// <param name="isDamage">Returns whether the database itself reports damage.</param>
    public static Exception? FindDamage(Exception failure, Func<Exception, bool> isDamage) => failure switch
    {
        JournalException => failure,
        _ when isDamage(failure) => failure,

        // A value of the wrong type for its column, an unknown serializer, or an error of the replay filter.
        SerializationException or InvalidCastException or FormatException or OverflowException => failure,
        IllegalStateException => failure,
        AggregateException several => several.InnerExceptions.Select(e => FindDamage(e, isDamage)).FirstOrDefault(e => e is not null),
        _ => failure.InnerException is { } cause ? FindDamage(cause, isDamage) : null,
    };

    /// <summary>
    /// Whether a failure to read a snapshot is transient, such as a busy or full disk. Everything else counts as damage, because a changed
    /// byte may select another serializer, which may throw anything. That is acceptable for a snapshot, but would not be for the journal.
    /// </summary>
    /// <param name="failure">The exception of the plugin.</param>
    /// <param name="isDamage">Returns whether the database itself reports damage.</param>
    public static bool IsTransient(Exception failure, Func<Exception, bool> isDamage) => failure switch
    {
        DbException => !isDamage(failure),
        IOException or SocketException or TimeoutException or OperationCanceledException or OutOfMemoryException => true,
        ObjectDisposedException => true,
        AggregateException several => several.InnerExceptions.All(e => IsTransient(e, isDamage)),
        _ => failure.InnerException is { } cause && IsTransient(cause, isDamage),
    };
}
