using System.Runtime.CompilerServices;
using Akka.Consensus.Administration;
using Akka.Consensus.Core;
using Akka.Consensus.Core.SinglePaxos;
using Akka.Consensus.Tests.Journal;
using Xunit;

namespace Akka.Consensus.Tests.Wires;

/// <summary>
/// Compares the bytes that are sent and stored with the bytes checked in under testdata. Nodes of two versions communicate during a rolling
/// upgrade, and a journal outlives many versions. To change a format on purpose, run this spec with AKKA_CONSENSUS_REWRITE_FORMATS=1, which
/// writes the current bytes, and review the diff before committing it.
/// </summary>
public sealed class FormatsSpec
{
    private const int Locks = 10;

    private static readonly bool IsRewriting = Environment.GetEnvironmentVariable("AKKA_CONSENSUS_REWRITE_FORMATS") == "1";

    [Fact(DisplayName = "Messages and events should match the checked-in bytes")]
    public void Messages_and_events_should_be_the_bytes_that_are_written_down()
    {
        using var wire = new Wire();
        object[] samples =
            [.. ConsensusSerializerSpec.Messages, .. ConsensusSerializerSpec.Events, .. RegisterWireSpec.All, .. TransactionWireSpec.All,
                .. MembershipWireSpec.All];
        var now = samples.Select(wire.Describe).ToList();
        var file = Path.Combine(Folder(), "formats.txt");
        if (IsRewriting)
            File.WriteAllLines(file, now);

        var written = File.ReadAllLines(file);

        Assert.Empty(now.Except(written)); // fails if an encoding has changed
        Assert.Empty(written.Except(now));
    }

    [Fact(DisplayName = "A voter should continue from the checked-in journal and snapshots")]
    public async Task A_voter_should_go_on_from_the_journal_that_is_written_down()
    {
        var stored = Path.Combine(Folder(), "journal");
        if (IsRewriting)
            await WriteJournalAsync(stored);
        var folder = Copy(stored, Directory.CreateTempSubdirectory("akka-consensus-").FullName);

        await using (var voter = new SoleVoter(folder))
        {
            // A token is a log index, and the log continues where it ended.
            await voter.LockOnceAsync();
            await using var next = await ReplicatedLocks.Get(voter.System).Get("next").AcquireAsync(Patience);
            Assert.InRange(next.Token.Value, 2 * Locks, long.MaxValue);
            Assert.Equal("first", await ConsensusRegister.Get(voter.System).DecideAsync("decided", "second"));
        }

        Directory.Delete(folder, recursive: true);
    }

    [Fact(DisplayName = "A backup should match the checked-in bytes, and be rejected if it is truncated or has a flipped bit anywhere")]
    public void A_backup_should_be_the_bytes_that_are_written_down()
    {
        var (stored, file) = (Path.Combine(Folder(), "version-2.backup"), Path.GetTempFileName());
        var backup = new Backup(MembershipWireSpec.Membership, Snapshot.Of(new LogIndex(9), new Fingerprint(1), [1, 2]),
            [new Proposal(new InstanceId("r"), Value.Of("v"))]);
        BackupFile.Write(file, backup);
        if (IsRewriting)
            File.Copy(file, stored, overwrite: true);
        var bytes = File.ReadAllBytes(stored);

        Assert.Equal(bytes, File.ReadAllBytes(file));
        Assert.Equal(backup.Registers, BackupFile.Read(stored).Registers);
        foreach (var wrong in bytes.SelectMany((b, i) => new byte[][] { bytes[..i], [.. bytes[..i], (byte)(b ^ 1), .. bytes[(i + 1)..]] }))
        {
            File.WriteAllBytes(file, wrong);
            Assert.Throws<InvalidDataException>(() => BackupFile.Read(file));
        }

        File.Delete(file);
    }

    /// <summary>Runs a voter just long enough to write a snapshot and some entries after it.</summary>
    private static async Task WriteJournalAsync(string target)
    {
        var folder = Directory.CreateTempSubdirectory("akka-consensus-").FullName;
        await using (var voter = new SoleVoter(folder, "snapshot-interval = 8, log-tail = 2, trim-interval = 8"))
        {
            for (var i = 0; i < Locks; i++)
                await voter.LockOnceAsync();
            await ConsensusRegister.Get(voter.System).DecideAsync("decided", "first");
        }

        if (Directory.Exists(target))
            Directory.Delete(target, recursive: true);
        Copy(folder, Directory.CreateDirectory(target).FullName);
        Directory.Delete(folder, recursive: true);
    }

    private static string Copy(string from, string to)
    {
        foreach (var file in Directory.EnumerateFiles(from))
            File.Copy(file, Path.Combine(to, Path.GetFileName(file)));
        return to;
    }

    private static string Folder([CallerFilePath] string here = "") => Path.GetFullPath(Path.Combine(here, "..", "..", "testdata"));
}
