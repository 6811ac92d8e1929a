using System.Data.Common;
using Akka.Actor.Setup;
using Akka.Consensus.Seats.Database;
using Akka.Hosting;

namespace Akka.Consensus.Hosting;

/// <summary>Gives a data source to the plugins of Akka.Persistence.Sql. We reference neither them nor linq2db.</summary>
internal static class PluginDataOptions
{
    /// <param name="akka">The ActorSystem's builder. A plugin keeps the options that it has there.</param>
    /// <param name="source">Creates the plugins' connections.</param>
    /// <param name="provider">The name of linq2db's provider, with a version, because detecting that would take a connection.</param>
    /// <param name="plugins">The plugins' ids.</param>
    public static void Add(AkkaConfigurationBuilder akka, DbDataSource source, string provider, string[] plugins)
    {
        var type = Type.GetType("LinqToDB.DataOptions, linq2db", throwOnError: true)!;
        var extensions = type.Assembly.GetType("LinqToDB.DataOptionsExtensions", throwOnError: true)!;
        var factory = typeof(Func<,>).MakeGenericType(type, typeof(DbConnection));
        Func<object, DbConnection> connect = _ => source.CreateConnection();
        var options = extensions.GetMethod("UseProvider", [type, typeof(string)])!.Invoke(null, [Activator.CreateInstance(type), provider]);
        var find = type.Assembly.GetType("LinqToDB.Data.DataConnection")!.GetMethod("GetDataProvider", [typeof(string), typeof(string)])!;
        options = extensions.GetMethod("UseConnectionFactory", [type, find.ReturnType, factory])!
            .Invoke(null, [options, find.Invoke(null, [provider, ""]), connect]);

        var several = Type.GetType($"{SqlPlugin.Name}.Config.MultiDataOptionsSetup, {SqlPlugin.Name}", throwOnError: true)!;
        var setup = akka.Setups.FirstOrDefault(several.IsInstanceOfType) ?? (Setup)Activator.CreateInstance(several)!;
        var given = ActorSystemSetup.Create([.. akka.Setups]);
        foreach (var plugin in plugins.Where(id => DataOptionsSource.Find(given, id) is null))
            several.GetMethod("AddDataOptions")!.Invoke(setup, [plugin, options]);
        akka.AddSetup(setup);
    }
}
