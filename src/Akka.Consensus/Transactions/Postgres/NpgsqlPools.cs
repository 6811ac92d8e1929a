using System.Data.Common;
using System.Reflection;

namespace Akka.Consensus.Transactions.Postgres;

/// <summary>Lets an <c>NpgsqlDataSource</c> connect outside its pool.</summary>
/// <remarks>
/// Npgsql has no public API for this. Its connection string lacks the password, and <c>CloneWith</c> skips the connection initializer,
/// which may set the role or the search path. So this class passes the internal configuration to a new data source, as Npgsql itself does
/// for each host of a connection string.
/// </remarks>
internal static class NpgsqlPools
{
    private const BindingFlags Members = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;
    private const string SessionTarget = "Target Session Attributes";

    /// <summary>Creates a data source that connects like the given one. With a pool, it closes a connection after an idle second.</summary>
    /// <returns>Null for a data source of another kind, or of a version of Npgsql with other internals.</returns>
    public static DbDataSource? TryCopy(DbDataSource source, bool hasPool = false)
    {
        var type = source.GetType();
        var name = type.Name.Contains("MultiHost", StringComparison.Ordinal) ? "NpgsqlMultiHost" : hasPool ? "Pooling" : "Unpooled";
        if (type.Assembly.GetType($"Npgsql.{name}DataSource") is not { } kind
            || type.GetProperty("Settings", Members)?.GetValue(source) is not DbConnectionStringBuilder given
            || type.GetProperty("Configuration", Members)?.GetValue(source) is not { } configuration)
            return null;

        try
        {
            var settings = (DbConnectionStringBuilder)Create(given.GetType(), given.ConnectionString);
            if (given.TryGetValue(SessionTarget, out var target) && target is string { Length: > 0 })
                settings[SessionTarget] = target; // WithTargetSession leaves it out of the connection string
            if (settings.ContainsKey("Multiplexing"))
                settings["Multiplexing"] = false;
            (settings["Pooling"], settings["Minimum Pool Size"], settings["Maximum Pool Size"]) = (hasPool, 0, 4);
            settings["Connection Idle Lifetime"] = settings["Connection Pruning Interval"] = 1;
            return (DbDataSource)Create(kind, settings, configuration);
        }
        catch (Exception changed) when (changed is MissingMethodException or TargetInvocationException or ArgumentException)
        {
            return null;
        }
    }

    /// <summary>An application may rotate its password by the source's <c>Password</c>, which has no getter.</summary>
    public static void CopyPassword(DbDataSource source, DbDataSource copy)
    {
        var field = source.GetType().Assembly.GetType("Npgsql.NpgsqlDataSource")?.GetField("_password", Members);
        if (field?.GetValue(source) is { } password)
            field.SetValue(copy, password);
    }

    private static object Create(Type type, params object[] arguments) =>
        Activator.CreateInstance(type, Members, binder: null, arguments, culture: null)!;
}
