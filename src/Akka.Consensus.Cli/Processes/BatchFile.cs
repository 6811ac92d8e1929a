namespace Akka.Consensus.Cli;

/// <summary>
/// Windows runs a batch file through <c>cmd.exe</c>, which parses the command line by other rules than those that .NET quotes for. An
/// <c>&amp;</c> outside quotation marks would begin a second command.
/// </summary>
internal static class BatchFile
{
    public static bool Is(string program) => Path.GetExtension(program).ToUpperInvariant() is ".BAT" or ".CMD";

    /// <summary>The arguments with which <c>cmd.exe</c> runs a batch file.</summary>
    /// <exception cref="CliException">An argument would not arrive unchanged.</exception>
    public static string CommandLine(string program, IEnumerable<string> arguments)
    {
        var line = string.Join(' ', arguments.Select(Quote).Prepend($"\"{program}\""));

        // Quotation marks protect neither. The name of a variable may span several arguments.
        if (line.AsSpan().ContainsAny('\r', '\n') || line.AsSpan().Count('%') > 1)
        {
            throw new CliException($"The arguments of the batch file {program} have a line break or more than one %, which cmd.exe would "
                + "interpret. Pass such a text in an environment variable.", ExitCodes.Usage);
        }

        // No AutoRun commands and no !NAME!. With /s, only the outer quotation marks are removed.
        return $"/d /v:off /s /c \"{line}\"";
    }

    // Plain words stay unquoted, because scripts compare %1 with them.
    private static string Quote(string argument)
    {
        if (argument.Length > 0 && !argument.Any(c => char.IsWhiteSpace(c) || "\"&|<>^()".Contains(c, StringComparison.Ordinal)))
            return argument;

        // The script may pass the argument on to a program, for which backslashes before a quotation mark are escapes.
        var parts = argument.Split('"').Select(part => part + part[part.TrimEnd('\\').Length..]);
        return $"\"{string.Join("\"\"", parts)}\"";
    }
}
