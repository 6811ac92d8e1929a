using System.Text.Json;

namespace Akka.Consensus.MultiNode.Tests.Hosts;

/// <summary>The entry point of the processes that these tests start. The tests themselves are started by the test runner.</summary>
public static class Program
{
    /// <summary>Runs one node of the test application.</summary>
    /// <returns>0 when its ActorSystem has terminated.</returns>
    public static async Task<int> Main(string[] arguments)
    {
        // As the command's node, but with the state machines of these tests.
        if (arguments is ["node", ..])
            return Cli.Program.Main(arguments);
        if (arguments is [Simulated.Forms.Command])
        {
            await Console.Out.WriteAsync(Simulated.Forms.TraceAll());
            return 0;
        }

        if (arguments is [Simulated.PlantedBugs.Command, var bug, var replay])
        {
            await Console.Out.WriteAsync(Simulated.PlantedBugs.Find(bug, replay).Timeline);
            return 0;
        }

        if (arguments is [LockHolder.Command, var name, var hocon])
        {
            await LockHolder.RunAsync(name, hocon);
            return 0;
        }

        if (arguments is [SeatedHost.Command, var folder, var end, var startsConcurrently])
        {
            await SeatedHost.RunAsync(folder, Enum.Parse<SeatedHost.End>(end), bool.Parse(startsConcurrently));
            return 0;
        }

        if (arguments is [ScheduledHost.Command, var database, .. var overrides])
        {
            await ScheduledHost.RunAsync(database, overrides);
            return 0;
        }

        // WebApplicationFactory calls this method, with the settings of the host as arguments.
        if (arguments.Contains("--environment=Testing"))
        {
            await Manual.Program.RunAsync(arguments);
            return 0;
        }

        if (arguments is [Docs.LaptopSpec.Command, .. var options])
        {
            await Manual.Laptop.RunAsync(options);
            return 0;
        }

        if (arguments is [Docs.InventoryNode.Command, var node])
        {
            await JsonSerializer.Deserialize<Docs.InventoryNode>(node)!.RunAsync();
            return 0;
        }

        if (arguments is not [HostApplication.Command, .. var settings])
        {
            await Console.Error.WriteLineAsync("run these tests with `dotnet test`");
            return 64;
        }

        await new HostApplication(HostSettings.Parse(settings)).RunAsync();
        return 0;
    }
}
