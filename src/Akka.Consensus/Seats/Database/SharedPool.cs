using System.Data.Common;
using System.Globalization;
using System.Reflection;
using System.Text.RegularExpressions;
using Akka.Consensus.Journal;

namespace Akka.Consensus.Seats.Database;

/// <summary>The pool of the application's data source or <c>DataOptions</c>. Not thread-safe.</summary>
internal sealed partial class SharedPool
{
    private const int UsualSize = 100;
    private const BindingFlags Any = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    // A database may stay read-only for hours. The application's reads should not have to reconnect for each of the voter's retries.
    private static readonly TimeSpan ClearInterval = TimeSpan.FromSeconds(5);

    private TimeSpan? _clearedAt;

    public static int SizeOf(string connectionString) => Limit().Matches(connectionString) is [.., var last]
        ? int.Parse(last.Groups["size"].Value, CultureInfo.InvariantCulture)
        : UsualSize;

    /// <summary>Each driver has this static method, but Npgsql's does not find the pool of a data source.</summary>
    public static void Clear(DbConnection connection)
    {
        var type = connection.GetType();
        var source = type.GetProperty("NpgsqlDataSource", Any)?.GetValue(connection);
        if (source?.GetType().GetMethod("Clear", Any, Type.EmptyTypes) is { } clear)
            clear.Invoke(source, []);
        else
            type.GetMethod("ClearPool", [type])?.Invoke(null, [connection]);
    }

    /// <summary>After a switchover, a pool keeps its connections to the former primary, because they still work for reads.</summary>
    /// <returns>The remedy for a pool that we cannot clear.</returns>
    public string Leave(TimedConnection readOnly, PluginConnector connector)
    {
        if (!(JournalHold.Now - _clearedAt < ClearInterval))
        {
            _clearedAt = JournalHold.Now;
            readOnly.BeforeClose = Clear;
        }

        return " If this lasts after a switchover, the application's pool still uses the former primary. Add 'Connection Lifetime=15' to "
            + $"the connection string of {connector.SourceName}.";
    }

    [GeneratedRegex(@"Max(imum)? ?Pool ?Size\s*=\s*(?<size>[0-9]{1,9})", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Limit();
}
