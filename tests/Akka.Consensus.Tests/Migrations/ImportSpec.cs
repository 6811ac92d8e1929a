using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Actors;
using Akka.Consensus.Core;
using Akka.Consensus.Journal;
using Akka.Consensus.Journal.LogFile;
using Akka.Consensus.Migrations;
using Akka.Consensus.Tests.Journal;
using Akka.Consensus.Tests.Wires;
using Xunit;

namespace Akka.Consensus.Tests.Migrations;

/// <summary>The first start of a voter whose journal release 1.0 has left in a former store.</summary>
public abstract class ImportSpec : TestBed
{
    protected const string OfAcceptor = "persistence_id LIKE '%default-acceptor'";
    protected const string OtherDirectory = "belong to another data directory";

    protected string VoterFolder => Path.Combine(Folder, "voter");

    protected string Log => Path.Combine(VoterFolder, JournalLog.FileName);

    /// <summary>The store's settings below <c>akka.consensus</c>.</summary>
    protected abstract string Settings { get; }

    protected virtual Config Application => Config.Empty;

    private protected abstract ReleasedVoter Released { get; }

    public override Task InitializeAsync() => Released.ExtractAsync(Folder);

    [Fact]
    public async Task A_voter_should_import_its_journal_once_and_delete_nothing()
    {
        var before = Content();

        Assert.Contains("has copied its journal", Assert.Single(await ContinueAsync(Settings, Application)));

        Assert.Equal(before, Content());
        Assert.Contains("only names the source of an import", Assert.Single(await ContinueAsync(Settings, Application)));
        Assert.Empty(await ContinueAsync(settings: "", Config.Empty));
    }

    [Fact]
    public async Task An_import_that_is_interrupted_at_each_step_should_never_leave_two_journals_and_lose_nothing()
    {
        var before = Content();
        var system = StartImporter();

        for (var (step, isRetired) = (1, false); !isRetired; step++)
        {
            Assert.False(IsRetired());
            var import = ImportOf(system);
            using var source = new InterruptedStore(import.Find()!, step);
            Assert.Throws<OperationCanceledException>(() => JournalLog.Open(VoterFolder, mark => import.TryCopy(source, mark)));
            Assert.False(File.Exists(Log));
            isRetired = source.IsRetired;
        }

        Assert.True(IsRetired());
        await ContinueAsync(Settings, Application);
        Assert.Equal(before, Content());
    }

    [Theory]
    [InlineData("UPDATE journal SET message = substr(message, 2)", 2)]
    [InlineData("DELETE FROM journal", 2)]
    [InlineData("UPDATE journal SET deleted = true", 2)]
    [InlineData("UPDATE journal SET deleted = true", 0)]
    [InlineData("DELETE FROM journal", 0)]
    public void A_damaged_or_shortened_journal_should_be_refused_and_stay_in_its_store(string change, int beforeLast)
    {
        var last = (long)Execute($"SELECT max(sequence_number) FROM journal WHERE {OfAcceptor}")!;
        Execute($"{change} WHERE {OfAcceptor} AND sequence_number = {last - beforeLast}");

        Assert.Contains("is damaged", Refusal(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_journal_that_differs_from_the_mark_should_be_refused()
    {
        using (var mark = HighWaterMark.Open(VoterFolder))
        {
            var role = mark.Of("default-acceptor");

            // The mark keeps two rows of each role.
            for (var slot = 0; slot < 2; slot++)
                role.Raise(role.Last with { Checksum = new(1) });
        }

        Assert.Contains("is not the one that this node has written", Refusal(), StringComparison.Ordinal);
    }

    /// <summary>Runs a statement in the former store, and returns its first value.</summary>
    protected abstract object? Execute(string sql);

    /// <summary>Whether release 1.0 would refuse to vote with the former store.</summary>
    protected abstract bool IsRetired();

    /// <summary>Tells whether rows of the former store have gone or changed.</summary>
    protected virtual object?[] Content() => [Execute("SELECT count(*) FROM journal"), Execute("SELECT sum(length(message)) FROM journal")];

    /// <summary>Asserts that a start fails, and leaves the journal in its former store.</summary>
    protected string Refusal(string? settings = null)
    {
        var refusal = Assert.ThrowsAny<JournalException>(() => ReleasedVoter.Start(Folder, settings ?? Settings, Application)).Message;

        Assert.False(File.Exists(Log));
        Assert.False(IsRetired());
        return refusal;
    }

    /// <returns>The warnings about the import.</returns>
    protected async Task<List<string>> ContinueAsync(string settings, Config application)
    {
        await using var voter = ReleasedVoter.Start(Folder, settings,
            ConfigurationFactory.ParseString($"akka.loglevel = WARNING\n{AbruptEnd}").WithFallback(application));
        await Released.AssertContinuesAsync(voter);
        return [.. voter.Log.Warnings.Where(line => line.Contains("akka.consensus.journal.store", StringComparison.Ordinal))];
    }

    /// <summary>Leaves a complete copy under its temporary name, beside a source that is not retired.</summary>
    protected void InterruptBeforeRetirement()
    {
        var import = ImportOf(StartImporter());
        for (var step = 1; !File.Exists(StoreImport.CopyIn(VoterFolder)); step++)
        {
            using var source = new InterruptedStore(import.Find()!, step);
            Assert.Throws<OperationCanceledException>(() => JournalLog.Open(VoterFolder, mark => import.TryCopy(source, mark)));
        }
    }

    /// <summary>Starts a named node in an empty directory, which may bootstrap a group.</summary>
    private protected SoleVoter StartFounder() => new(Path.Combine(Folder, "founder"),
        $"{Settings}\nname = pod, bootstrap-nodes = [pod], voters = 1, members = [], election-timeout = 150ms, heartbeat-interval = 50ms",
        "pod~0000000b", Application);

    protected async Task AssertNoSecondGroupAsync()
    {
        // The second start finds its own journal.dat, and no longer looks at the database.
        for (var start = 0; start < 2; start++)
        {
            await using var voter = StartFounder();
            Cluster.Cluster.Get(voter.System).Join(Cluster.Cluster.Get(voter.System).SelfAddress);
            await UntilAsync(() => voter.Consensus.View.Waits?.Contains("database contains the journal", StringComparison.Ordinal) == true);
        }
    }

    private static StoreImport ImportOf(ActorSystem system) => new((ExtendedActorSystem)system,
        JournalSettings.Create(system.Settings.Config.GetConfig("akka.consensus")),
        RoleActor.PersistenceIds("default"), RoleActor.PersistenceOf("default", Role.Learner).Id);

    private ActorSystem StartImporter() => StartSystem("importer",
        ConfigurationFactory.ParseString($"{Silent}akka.consensus {{ node-id = node-1, data-dir = {Quoted(VoterFolder)}\n{Settings} }}")
            .WithFallback(Application).WithFallback(Consensus.DefaultConfig()));
}
