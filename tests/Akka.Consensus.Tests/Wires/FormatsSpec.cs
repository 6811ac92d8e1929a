using Akka.Consensus.Actors.Restoring;
using Akka.Consensus.Core;
using Akka.Consensus.Core.SinglePaxos;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Tests.Serialization;
using Xunit;

namespace Akka.Consensus.Tests.Wires;

/// <summary>
/// Compares the bytes that are sent and stored with the bytes checked in under testdata. Nodes of two versions communicate during a rolling
/// upgrade, and a journal outlives many versions. After adding a sample, run this spec with AKKA_CONSENSUS_REWRITE_FORMATS=1, which
/// appends its bytes. It never changes a line: released bytes stay.
/// </summary>
public sealed class FormatsSpec
{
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
            File.AppendAllLines(file, [.. now.Except(File.ReadAllLines(file))]);

        var written = File.ReadAllLines(file);

        Assert.Empty(now.Except(written)); // fails if an encoding has changed
        Assert.Empty(written.Except(now));
    }

    [Fact(DisplayName = "A backup should match the checked-in bytes, and be rejected if it is truncated or has a flipped bit anywhere")]
    public void A_backup_should_be_the_bytes_that_are_written_down()
    {
        var (stored, file) = (Path.Combine(Folder(), "version-2.backup"), Path.GetTempFileName());
        var backup = new Backup(MembershipWireSpec.Membership, Snapshot.Of(new LogIndex(9), new Fingerprint(1), [1, 2]),
            [new Proposal(new InstanceId("r"), Value.Of("v"))]);
        BackupFile.Write(file, backup);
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

    private static string Folder() => Path.Combine(Repository.Root, "tests", "Akka.Consensus.Tests", "testdata");
}
