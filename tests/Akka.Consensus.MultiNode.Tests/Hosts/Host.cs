namespace Akka.Consensus.MultiNode.Tests.Hosts;

/// <summary>A process that runs one node of the test application.</summary>
public sealed class Host : IAsyncDisposable
{
    private readonly LoggedProcess _process;

    private Host(HostSettings settings)
    {
        Settings = settings;
        _process = LoggedProcess.Start("dotnet", [typeof(Host).Assembly.Location, HostApplication.Command, .. settings.Arguments]);
    }

    public HostSettings Settings { get; }

    public bool IsRunning => !_process.HasExited;

    public static Host Start(HostSettings settings) => new(settings);

    /// <summary>Partitions this node from the given nodes.</summary>
    public async Task CutAsync(IEnumerable<Host> others)
    {
        await _process.WriteLineAsync($"{HostApplication.Cut} {string.Join(' ', others.Select(o => o.Settings.Port))}");
        await _process.SaidAsync(HostApplication.Cut);
    }

    /// <summary>Waits until the node last reported the given number of members as up.</summary>
    public Task HasMembersAsync(int count) => UntilAsync(() => _process.Lines
        .LastOrDefault(l => l.StartsWith(HostApplication.Members, StringComparison.Ordinal)) == $"{HostApplication.Members} {count}",
        () => $"{this}");

    /// <summary>Waits until the process has exited.</summary>
    /// <returns>Its exit code.</returns>
    public Task<int> EndAsync() => _process.EndAsync();

    public ValueTask DisposeAsync() => _process.DisposeAsync();

    public override string ToString() => $"{_process}";
}
