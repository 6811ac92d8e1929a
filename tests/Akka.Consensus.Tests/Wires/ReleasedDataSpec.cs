using System.IO.Compression;
using Akka.Configuration;
using Akka.Consensus.Actors.Restoring;
using Akka.Consensus.Administration;
using Akka.Consensus.Client;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Replication;
using Akka.Consensus.Tests.Journal;
using Xunit;

namespace Akka.Consensus.Tests.Wires;

/// <summary>
/// What released versions have stored opens. The files in testdata/released were written by those versions, and are never written again:
/// format 1 by a0398e3, which had no backups, format 2 by 94e72c09, format 3 by 336d371e, format 4 by 90af721f, and format 6 by 2.0.0.
/// Each folder is that of a sole voter that did not shut down. It has a snapshot with the lock "early", a trimmed log with the lock "late",
/// and a register. That of format 1 has also coordinated transactions, and has each kind of lock below "in snapshot/" and below "in log/".
/// From format 3 on, the voter has a name. Format 5 has no folder: see <see cref="ReleasedSeatsSpec"/>.
/// </summary>
[StartsEarly]
public sealed class ReleasedDataSpec : TestBed
{
    private static readonly string Released = Path.Combine(Repository.Root, "tests", "Akka.Consensus.Tests", "testdata", "released");

    private static readonly string Settings = $"""
        client.request-timeout = 1m, maps.stock.strategy = paxos
        state-machines.counter = "{typeof(ReadmeStateMachine.Counter).AssemblyQualifiedName}"
        """;

    [Theory]
    [InlineData(1, 2, 55)]
    [InlineData(2, 2, 30)]
    [InlineData(3, 3, 95)]
    [InlineData(4, 3, 100)]
    [InlineData(6, 283_084_727_150_661, 283_084_727_150_732)]
    public async Task A_voter_should_go_on_from_the_folder_of_a_released_format(int format, long firstToken, long lastToken)
    {
        await ZipFile.ExtractToDirectoryAsync(Path.Combine(Released, $"format-{format}.zip"), Folder);

        // The second start reads what this version has written behind the old rows.
        for (var start = 0; start < 2; start++)
        {
            await using var voter = format < 3 ? new SoleVoter(Folder, Settings) : StartNamed(format);
            var locks = ReplicatedLocks.Get(voter.System);
            await voter.LockOnceAsync();

            var held = await locks.ListAsync();
            Assert.Equal([("early", firstToken), ("late", lastToken)],
                held.Where(l => !l.Name.Contains('/')).Select(l => (l.Name, l.Token.Value)));
            if (format == 1)
                await Task.WhenAll(AssertEachKindOfLockAsync(locks, "in snapshot"), AssertEachKindOfLockAsync(locks, "in log"));
            await using var next = await locks.Get("next").AcquireAsync(Patience);
            Assert.InRange(next.Token.Value, lastToken + 1, long.MaxValue);
            await AssertStateAsync(voter, hasStateMachines: format > 1);
            await UntilAsync(() => voter.Consensus.Peers.Identity.Stamp?.Level == Versions.Current);
        }
    }

    /// <summary>Its snapshot has other fingerprints than this version gives to a whole log, so it must be left unused.</summary>
    [Fact]
    public async Task A_log_of_format_1_that_was_never_trimmed_should_be_replayed()
    {
        await ZipFile.ExtractToDirectoryAsync(Path.Combine(Released, "format-1-untrimmed.zip"), Folder);

        await using var voter = new SoleVoter(Folder, Settings);
        await voter.LockOnceAsync();

        await AssertEachKindOfLockAsync(ReplicatedLocks.Get(voter.System), "in snapshot");
        await AssertStateAsync(voter, hasStateMachines: false);
    }

    [Fact]
    public async Task A_group_should_be_recovered_from_a_folder_of_format_1()
    {
        await ZipFile.ExtractToDirectoryAsync(Path.Combine(Released, "format-1.zip"), Folder);
        await using (var offline = Offline("node-1", Folder))
        {
            var survivor = await offline.ReadAsync();
            Assert.Equal(survivor.Snapshot!.Log, survivor.Acceptor.Log.FingerprintAt(survivor.Snapshot.Index));
            await offline.RecoverAsync(survivor, epoch: 1);
        }

        await using var voter = new SoleVoter(Folder, Settings);
        await voter.LockOnceAsync();
        await AssertStateAsync(voter, hasStateMachines: false);
    }

    [Theory]
    [InlineData(2, 30)]
    [InlineData(3, 95)]
    [InlineData(4, 100)]
    [InlineData(5, ReleasedSeatsSpec.LateToken)]
    [InlineData(6, 283_084_727_150_732)]
    public async Task A_released_backup_should_be_restored_and_so_should_a_backup_of_the_result(int format, long token)
    {
        var backup = BackupFile.Read(Path.Combine(Released, $"format-{format}.backup"));
        Assert.Equal(format, backup.Membership.Level);
        for (var epoch = 1; epoch <= 2; epoch++)
        {
            var (id, folder) = ($"restored-{epoch}", Path.Combine(Folder, $"{epoch}"));
            await using (var offline = Offline(id, folder))
                await offline.RestoreAsync(backup, epoch);

            await using var voter = new SoleVoter(folder, $"join = on, members = [], maps.cache.strategy = multi-master\n{Settings}", id);
            await voter.LockOnceAsync();
            var early = await ReplicatedLocks.Get(voter.System).Get("early").AcquireAsync(Patience);
            Assert.InRange(early.Token.Value, token + 1, long.MaxValue);
            await AssertStateAsync(voter, hasStateMachines: true);

            var file = Path.Combine(Folder, "backup");
            var client = new OperatorClient(Requests.Get(voter.System), Patience);
            BackupFile.Write(file, await BackupReader.TakeAsync(client, _ => { }, default));
            (backup, token) = (BackupFile.Read(file), early.Token.Value);
            Assert.Equal(["cache"], backup.OmittedMaps);
        }
    }

    /// <summary>Starts a named voter with the id that its folder has.</summary>
    private SoleVoter StartNamed(int format)
    {
        var named = ConfigurationFactory.ParseString($"akka.consensus {{ name = pod-0, data-dir = {Quoted(Folder)} }}");
        var id = Consensus.Identify(named).GetString("akka.consensus.node-id");
        Assert.Equal(format switch { 3 => "pod-0~cdf2cdac", 4 => "pod-0~faea47fe", _ => "pod-0~a5dc3e01" }, id);
        return new SoleVoter(Folder, $"name = pod-0, voters = 1, members = []\n{Settings}", id);
    }

    private static OfflineNode Offline(string id, string folder) =>
        new(ConfigurationFactory.ParseString($"akka.consensus {{ node-id = {id}, join = on, data-dir = {Quoted(folder)} }}"));

    private static async Task AssertEachKindOfLockAsync(IReplicatedLocks locks, string place)
    {
        var expected = new Dictionary<string, (int Holders, int Waiters, int Permits, int Delays)>
        {
            ["shared"] = (2, 1, 0, 0),
            ["permits"] = (1, 0, 3, 0),
            ["one"] = (1, 0, 0, 0),
            ["other"] = (1, 0, 0, 0),
            ["kept back"] = (0, 0, 0, 1),
            ["after a delay"] = (1, 0, 0, 0),
        };
        foreach (var (name, state) in expected)
        {
            var found = await locks.DescribeAsync($"{place}/{name}");
            Assert.Equal((place, name, state), (place, name, (found.Holding, found.Waiting, found.Permits, found.KeptBack.Count)));
        }

        Assert.Equal("a value", (await locks.DescribeAsync($"{place}/one")).Holders[0].Value);
    }

    internal static async Task AssertStateAsync(SoleVoter voter, bool hasStateMachines)
    {
        Assert.Equal("first", await ConsensusRegister.Get(voter.System).DecideAsync("decided", "second"));
        if (!hasStateMachines)
            return;
        var stock = new TypedMap<int>(ReplicatedMaps.Get(voter.System).Get("stock"));
        Assert.Equal((7, 9), ((await stock.GetAsync("apples")).Value, (await stock.GetAsync("pears")).Value));
        Assert.Equal(42, await ReplicatedStateMachines.Get(voter.System).Get<int, long>("counter").QueryAsync(0));
    }
}
