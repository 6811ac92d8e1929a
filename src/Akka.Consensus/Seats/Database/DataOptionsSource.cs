using System.Data.Common;
using System.Reflection;
using Akka.Actor.Setup;

namespace Akka.Consensus.Seats.Database;

/// <summary>The <c>DataOptions</c> of linq2db that an application has given its plugin. We reference neither library.</summary>
internal sealed record DataOptionsSource(object Options)
{
    private const BindingFlags Direct = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic
        | BindingFlags.DoNotWrapExceptions;

    /// <summary>The name of linq2db's provider.</summary>
    public string? Provider => (Property(Property(Connection, "DataProvider"), "Name") ?? Property(Connection, "ProviderName")) as string;

    /// <summary>Null if the options create their connections in another way.</summary>
    public string? ConnectionString => Property(Connection, "ConnectionString") as string;

    private object? Connection => Property(Options, "ConnectionOptions");

    /// <returns>Null if the setup has none for this plugin.</returns>
    public static DataOptionsSource? Find(ActorSystemSetup setup, string pluginId)
    {
        // A setup of the plugin cannot exist before its assembly is loaded.
        if (Array.Find(AppDomain.CurrentDomain.GetAssemblies(), loaded => loaded.GetName().Name == SqlPlugin.Name) is not { } plugin)
            return null;
        object?[] arguments = [pluginId, null];
        if (Get("MultiDataOptionsSetup") is { } several)
            several.GetType().GetMethod("TryGetDataOptionsFor")!.Invoke(several, arguments);
        return (arguments[1] ?? Property(Get("DataOptionsSetup"), "DataOptions")) is { } options ? new(options) : null;

        object? Get(string name)
        {
            if (plugin.GetType($"{SqlPlugin.Name}.Config.{name}") is not { } type)
                return null;
            var option = typeof(ActorSystemSetup).GetMethod(nameof(ActorSystemSetup.Get))!.MakeGenericMethod(type).Invoke(setup, []);
            return Property(option, "HasValue") is true ? Property(option, "Value") : null;
        }
    }

    /// <summary>Creates the object of linq2db that owns a connection.</summary>
    public IDisposable CreateOwner() => (IDisposable)Activator.CreateInstance(
        Options.GetType().Assembly.GetType("LinqToDB.Data.DataConnection")!, Direct, binder: null, [Options], culture: null)!;

    public static DbConnection Open(IDisposable owner)
    {
        // linq2db 5 has only the property.
        var open = owner.GetType().GetMethod("OpenDbConnection", Type.EmptyTypes) ?? owner.GetType().GetProperty("Connection")?.GetMethod
            ?? throw new MissingMethodException(owner.GetType().Name, "OpenDbConnection");
        return (DbConnection)open.Invoke(owner, Direct, binder: null, [], culture: null)!;
    }

    private static object? Property(object? of, string name) => of?.GetType().GetProperty(name, Direct)!.GetValue(of);
}
