namespace Akka.Consensus.Cli;

/// <summary>Finds a command as a shell does. (.NET would search its own folder and the current one before the PATH.)</summary>
internal static class Executable
{
    private const UnixFileMode AnyExecute = UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    // What Windows can start without a shell.
    private static readonly string[] Endings = OperatingSystem.IsWindows() ? [".com", ".exe", ".bat", ".cmd", ""] : [""];

    public static string Find(string command)
    {
        var places = command.AsSpan().ContainsAny(Path.DirectorySeparatorChar, Path.AltDirectorySeparatorChar)
            ? [""]
            : (Environment.GetEnvironmentVariable("PATH") ?? "/usr/bin:/bin").Split(Path.PathSeparator);
        var candidates = places.SelectMany(folder => Endings.Select(ending => Path.GetFullPath(Path.Combine(folder, command + ending))))
            .Where(path => File.Exists(path) || (places is [""] && Path.Exists(path))).ToArray();

        if (Array.Find(candidates, IsExecutable) is { } found)
            return found;

        throw candidates.Length == 0 ? NotFound(command) : NotExecutable(command);
    }

    public static CliException NotFound(string command) =>
        new($"The command {command} was not found.", ExitCodes.NotFound);

    public static CliException NotExecutable(string command) =>
        new($"The command {command} cannot be executed. Check that it is a program, and that you may run it.", ExitCodes.NotExecutable);

    private static bool IsExecutable(string path) =>
        File.Exists(path) && (OperatingSystem.IsWindows() || (File.GetUnixFileMode(path) & AnyExecute) != 0);
}
