using System.Data.Common;
using Akka.Consensus.Security;
using Microsoft.Data.Sqlite;

namespace Akka.Consensus.Seats.Database;

/// <summary>Tells a mistake in a plugin's settings, which no retry repairs, from a database that is unavailable.</summary>
internal static class ConnectionMistakes
{
    private const int SqliteCannotOpen = 14;

    /// <param name="failure">Why a connection could not be opened.</param>
    /// <param name="owner">The plugin, for the message.</param>
    /// <param name="provider">The name of linq2db's provider.</param>
    /// <param name="connectionString">Null if it is unknown.</param>
    /// <returns>The message; null if a later attempt may succeed.</returns>
    public static string? Find(Exception failure, string owner, string provider, string? connectionString)
    {
        var words = WordsOf(failure);
        return failure switch
        {
            ArgumentException or FormatException or KeyNotFoundException or NotSupportedException =>
                $"The driver of '{provider}' does not accept the connection string of {owner}"
                + (failure is not NotSupportedException && MayQuoteSecret(failure.Message, connectionString)
                    ? ". Its message is left out, because it may quote the password. Check the format, and the option after the password."
                    : $" ({words})."),
            DbException refusal when IsRefusedOption(refusal) =>
                $"The database of {owner} does not accept an option of the connection string ({words}).",
            InvalidOperationException or FileNotFoundException when words.Contains("assembly", StringComparison.OrdinalIgnoreCase) =>
                $"The driver of '{provider}' is missing ({words}). Reference its package.",
            MissingMemberException =>
                $"This version of linq2db or of the driver of '{provider}' is not supported ({words}). Reference linq2db 6.",
            _ when failure.GetType().Name is "LinqToDBException" => $"linq2db does not accept the DataOptions of {owner} ({words}).",
            _ => null,
        };
    }

    /// <summary>SQLite creates a missing file, but not its folder. Its error has other causes too, which may pass.</summary>
    /// <returns>The message; null for another failure.</returns>
    public static string? FindMissingFolder(Exception failure, string owner, string? connectionString)
    {
        const string Variable = "|DataDirectory|";
        if (failure is not SqliteException { SqliteErrorCode: SqliteCannotOpen }
            || new SqliteConnectionStringBuilder(connectionString).DataSource is not [_, ..] file)
            return null;
        if (file.StartsWith("file:", StringComparison.OrdinalIgnoreCase))
            file = Uri.UnescapeDataString(file.Split('?')[0]["file:".Length..]).Replace("//localhost/", "/", StringComparison.Ordinal);
        else if (AppContext.GetData("DataDirectory") is string { Length: > 0 } data)
            file = Path.Combine(data, file.StartsWith(Variable, StringComparison.OrdinalIgnoreCase) ? file[Variable.Length..] : file);
        var path = Path.GetFullPath(file);
        return Path.GetDirectoryName(path) is not { } folder || Directory.Exists(folder) ? null
            : $"The database of {owner} is the file '{path}', whose folder does not exist. Create it, or correct the Data Source.";
    }

    /// <summary>Finds a password that the driver would take for a part of a host, a user or a database, and quote in its errors.</summary>
    /// <returns>The message; null if there is none.</returns>
    public static string? FindStrayPassword(string owner, string? connectionString)
    {
        const string Form = "Write its options as in Host=db;Username=shop;Password=..., with semicolons between them.";
        if (connectionString?.Split('=')[0].Contains("://", StringComparison.Ordinal) == true)
            return $"The connection string of {owner} is a URL, which the driver does not accept. {Form}";
        try
        {
            var options = new DbConnectionStringBuilder { ConnectionString = connectionString };
            return options.Keys.Cast<string>().Any(key => !IsPassword(key) && SecretText.HasPassword($"{options[key]}"))
                ? $"The connection string of {owner} has a password within another option. {Form}"
                : null;
        }
        catch (ArgumentException)
        {
            return null; // the driver refuses it too
        }
    }

    /// <summary>An exception's message, to be put in parentheses.</summary>
    public static string WordsOf(Exception failure) => SecretText.Hide(failure.Message).ReplaceLineEndings(" ").TrimEnd('.', ' ');

    // PostgreSQL's codes for a parameter that is unknown, has an invalid value, or is fixed. PgBouncer has one code for all its errors.
    private static bool IsRefusedOption(DbException failure) => failure.SqlState is "42704" or "22023" or "55P02"
        || failure.Message.Contains("unsupported startup parameter", StringComparison.Ordinal);

    /// <summary>
    /// A driver quotes the option that it refuses. That may be the rest of a password with a semicolon, or a whole URI with a password.
    /// </summary>
    private static bool MayQuoteSecret(string words, string? connectionString)
    {
        if (connectionString is null)
            return true;
        var options = Split(connectionString, ';');
        var secrets = options.Where((option, i) => IsPassword(option) || !HasPlainKey(option) || (i > 0 && IsPassword(options[i - 1])));
        return secrets.SelectMany(option => Split(option, '=')).Any(part => words.Contains(part, StringComparison.OrdinalIgnoreCase));

        static string[] Split(string text, char at) =>
            text.Split(at, StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

        static bool HasPlainKey(string option) => option.Split('=') is [var key, _, ..] && key.All(c => char.IsLetter(c) || c is ' ');
    }

    private static bool IsPassword(string option) =>
        Array.Exists(["password", "pwd", "psw"], key => option.Contains(key, StringComparison.OrdinalIgnoreCase));
}
