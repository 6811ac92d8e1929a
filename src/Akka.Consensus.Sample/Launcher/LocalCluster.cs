using System.Threading.Channels;

namespace Shop.Launcher;

/// <summary>The command <c>cluster</c>: runs three replicas on this computer. A real application needs nothing from this folder.</summary>
internal static class LocalCluster
{
    private const string Help = "Type 'kill shop-0' or 'start shop-0' (or shop-1, shop-2). Ctrl+C stops all replicas.";

    /// <returns>The exit code.</returns>
    public static async Task<int> RunAsync(string[] arguments)
    {
        if (ClusterLayout.Parse(arguments) is not { } layout)
        {
            Console.Error.WriteLine(ClusterLayout.Usage);
            return arguments is ["--help" or "-h"] ? 0 : 2;
        }

        try
        {
            layout.RequireFreePorts();
            await RunAsync(layout with { Folder = Directory.CreateDirectory(layout.DataFolder).FullName });
            return 0;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            Console.Error.WriteLine(failure.Message);
            return 1;
        }
    }

    private static async Task RunAsync(ClusterLayout layout)
    {
        await using WebApplication console = ConsoleHost.Create(layout);
        CancellationToken stopping = console.Lifetime.ApplicationStopping;
        SingletonReport singleton = new();
        Replica[] replicas = [.. Enumerable.Range(0, ClusterLayout.Replicas).Select(n => new Replica(n, layout, singleton, stopping))];
        try
        {
            await console.StartAsync();
            Console.WriteLine($"Console: {layout.ConsoleUrl}");
            Console.WriteLine("That console has no sign-in, so it is read-only. For actions, start with the environment variable "
                + $"Staff__operator=PASSWORD, and sign in as operator at {layout.UrlOf(0)}/consensus/");
            Console.WriteLine($"Logs and data: {layout.Folder}");
            Console.WriteLine(Help);
            Array.ForEach(replicas, replica => replica.Start());
            await foreach (string line in ReadInput().ReadAllAsync(stopping))
                await ExecuteAsync(line.Split(' ', StringSplitOptions.RemoveEmptyEntries), replicas);
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            await Task.WhenAll(replicas.Select(replica => replica.KillAsync()));
            await console.StopAsync();
            Console.WriteLine("All replicas have stopped.");
        }
    }

    private static async Task ExecuteAsync(string[] words, Replica[] replicas)
    {
        if (words is not ["kill" or "start", var name] || Array.Find(replicas, known => known.Name == name) is not { } replica)
            Console.WriteLine(Help);
        else if (words[0] == "start" && !replica.IsRunning)
            replica.Start();
        else if (words[0] == "kill" && replica.IsRunning)
            await replica.KillAsync();
        else
            Console.WriteLine($"{name} is {(replica.IsRunning ? "already" : "not")} running.");
    }

    /// <summary>The channel stays open at the end of the input, so that the cluster also runs without a terminal.</summary>
    private static ChannelReader<string> ReadInput()
    {
        var lines = Channel.CreateUnbounded<string>();
        _ = Task.Factory.StartNew(() =>
        {
            while (Console.ReadLine() is { } line)
                lines.Writer.TryWrite(line);
        }, TaskCreationOptions.LongRunning);
        return lines.Reader;
    }
}
