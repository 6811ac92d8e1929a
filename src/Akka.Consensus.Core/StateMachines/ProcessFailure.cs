namespace Akka.Consensus.Core.StateMachines;

/// <summary>
/// A command could not be applied because of something that may differ between processes, such as their memory. It must not become an
/// answer: the command may succeed on other replicas, and their states would differ.
/// </summary>
internal sealed class ProcessFailure(LogIndex index, string name, Exception cause) : Exception(
    $"The command at log index {index} for the state machine '{name}' cannot be applied in this process: {cause.Message} If every voter "
    + $"logs this for index {index}, set akka.consensus.skip-commands = [{index}] on all of them and restart them. "
    + "The command then counts as failed.", cause)
{
    /// <summary>Whether an exception, or one that caused it, tells of the process and not of the command.</summary>
    public static bool Is(Exception? thrown) => thrown switch
    {
        null => false,
        OutOfMemoryException or InsufficientExecutionStackException or CrashedBeforeException => true,

        // A library is missing, or has another version.
        TypeLoadException or TypeInitializationException or MissingMemberException or BadImageFormatException => true,
        FileLoadException => true,

        // The loader gives an assembly's display name. Any other file is the state machine's own word.
        FileNotFoundException { FileName: { } file } when file.Contains(", Culture=", StringComparison.Ordinal) => true,
        AggregateException several => several.InnerExceptions.Any(Is),
        _ => Is(thrown.InnerException),
    };
}

/// <summary>Thrown by the shell in place of a command or query that has ended this node's process before.</summary>
internal sealed class CrashedBeforeException(string message) : Exception(message);
