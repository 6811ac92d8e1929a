using System.Diagnostics;
using System.Security.Cryptography;
using System.Text.Json;
using Akka.Consensus.Benchmarks.Bank.Members;

namespace Akka.Consensus.Benchmarks.Bank.Driver;

/// <summary>What a deployment has used since its start.</summary>
internal sealed record Usage(double MemberMs, double DatabaseMs, long SqlCommits, long EntityRows, long VoterRows, long Bytes);

/// <summary>The members of one system and their database, in a temporary folder.</summary>
/// <param name="system">What is measured.</param>
/// <param name="stop">Cancels each wait.</param>
/// <param name="program">Another build of this benchmark, which the members run; null for this one.</param>
internal sealed class Deployment(string system, CancellationToken stop, string? program = null) : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("akka-consensus-bank-").FullName;
    private readonly List<Process> _members = [];
    private IBankDatabase? _database;
    private MemberSetup _setup = null!;

    /// <summary>The build with which members start from now on; null for this one.</summary>
    public string? Program { get; set; } = program;

    public string System => Program is null ? system : $"{system} of {Program}";

    public async Task StartAsync(string hocon, string npgsql)
    {
        _database = system == Member.MariaDb ? await MariaDatabase.StartAsync() : new PostgresDatabase(npgsql);
        var groupKey = Convert.ToBase64String(RandomNumberGenerator.GetBytes(32));
        _setup = new MemberSetup(system, Index: 0, FreePorts.Take(MemberSetup.Count), _database.Connection, hocon, groupKey);
        for (var index = 0; index < MemberSetup.Count; index++)
        {
            _members.Add(Start(index));

            // The first member creates the tables, and is the primary silo of Orleans.
            if (index == 0)
                await AskAsync<bool>(_members[0], "prepare");
        }

        await Task.WhenAll(_members.Select(member => AskAsync<bool>(member, "join")));
    }

    public async Task<LoadResult> LoadAsync(string row, double seconds) => LoadResult.Merge(await Task.WhenAll(
        _members.Take(Load.Rows[row].Members).Select(member => AskAsync<LoadResult>(member, $"load {row} {seconds}", seconds))));

    public Task UseRegionAsync(string name) => Task.WhenAll(_members.Select(member => AskAsync<bool>(member, $"region {name}")));

    public Task<int> CapacityAsync(string row, int seconds) => AskAsync<int>(_members[0], $"capacity {row} {seconds}", seconds);

    public Task<OpenLoadResult> ArrivalsAsync(string row, int rate, int settle, int length) =>
        AskAsync<OpenLoadResult>(_members[0], $"arrivals {row} {rate} {settle} {length}", settle + length);

    public Task<T> AskAsync<T>(int member, string command) => AskAsync<T>(_members[member], command);

    public int ProcessIdOf(int member) => _members[member].Id;

    /// <summary>Kills a member, and starts it again. Returns when it has joined.</summary>
    public async Task CrashAsync(int member)
    {
        using (var former = _members[member])
        {
            former.Kill();
            former.WaitForExit();
            _members[member] = Start(member);
        }

        await AskAsync<bool>(member, "join");
    }

    public Task<long> SumAsync() => AskAsync<long>(_members[0], "sum");

    public async Task<Usage> UsageAsync() => new(
        _members.Sum(member => ProcessorTime.Milliseconds(member.Id)),
        _database!.ProcessIds().Sum(ProcessorTime.Milliseconds),
        _database.CountCommits(),
        _database.Query(await AskAsync<string>(_members[0], "rows-query")),
        await TotalAsync("voter-rows"),
        await TotalAsync("allocated"));

    public void Dispose()
    {
        _members.ForEach(member => member.Kill());
        foreach (var member in _members)
        {
            member.WaitForExit();
            member.Dispose();
        }

        _database?.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private Process Start(int index) =>
        Process.Start(new ProcessStartInfo(Program ?? Path.ChangeExtension(typeof(Member).Assembly.Location, null))
        {
            ArgumentList = { Member.Command, JsonSerializer.Serialize(_setup with { Index = index }) },
            WorkingDirectory = _folder,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,

            // Several members share few cores, so none profiles its code, collects in the background, or spins.
            Environment =
            {
                ["DOTNET_TieredPGO"] = "0",
                ["DOTNET_gcConcurrent"] = "0",
                ["DOTNET_ThreadPool_UnfairSemaphoreSpinLimit"] = "0",
            },
        })!;

    private async Task<long> TotalAsync(string command) =>
        (await Task.WhenAll(_members.Select(member => AskAsync<long>(member, command)))).Sum();

    private async Task<T> AskAsync<T>(Process member, string command, double seconds = 0)
    {
        await member.StandardInput.WriteLineAsync(command);
        var answer = await member.StandardOutput.ReadLineAsync().WaitAsync(Member.Patience + TimeSpan.FromSeconds(seconds), stop);
        return JsonSerializer.Deserialize<T>(answer ?? throw new InvalidOperationException($"A member has exited during '{command}'."))!;
    }
}
