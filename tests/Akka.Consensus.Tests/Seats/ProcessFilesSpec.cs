using Akka.Consensus.Seats;
using Xunit;

namespace Akka.Consensus.Tests.Seats;

public sealed class ProcessFilesSpec : TestBed
{
    [Fact]
    public void Only_the_free_lock_of_the_very_file_should_prove_an_exit()
    {
        using ProcessFiles running = new(Folder, "group", process: 1), exited = new(Folder, "group", process: 2);
        using var asking = new ProcessFiles(Folder, "group", process: 3);
        var path = Path.Combine(asking.Folder, "0000000000000002.lock");
        exited.Dispose();
        using var elsewhere = new ProcessFiles(Path.Combine(Folder, "copy"), "group", process: 4);
        File.Copy(path, Path.Combine(elsewhere.Folder, Path.GetFileName(path)));

        // An overlay or a network file system gives no proof.
        using var handle = File.OpenHandle(Path.Combine(Folder, "probe"), FileMode.Create, FileAccess.Write);
        long[] proven = OperatingSystem.IsLinux() && Files.FileIdentity.Of(handle) is null ? [] : [2];
        Assert.Equal(proven, asking.FindExited([1, 2, 5]));
        Assert.Empty(elsewhere.FindExited([2]));

        asking.Sweep(holders: [2]);
        Assert.Equal(3, Directory.GetFiles(asking.Folder).Length);
        asking.Sweep(holders: []);
        Assert.Equal(3 - proven.Length, Directory.GetFiles(asking.Folder).Length);
    }

    [Fact]
    public void A_renamed_file_should_not_prove_the_exit_of_another_process()
    {
        using ProcessFiles exited = new(Folder, "group", process: 1), asking = new(Folder, "group", process: 3);
        exited.Dispose();

        File.Move(Path.Combine(asking.Folder, "0000000000000001.lock"), Path.Combine(asking.Folder, "0000000000000002.lock"));

        Assert.Empty(asking.FindExited([2]));
    }

    [Fact]
    public void A_file_system_that_is_not_known_to_keep_locks_should_give_no_identity()
    {
        // Other systems have no identities at all.
        using var file = File.OpenHandle(OperatingSystem.IsLinux() ? "/proc/version" : typeof(ProcessFiles).Assembly.Location);

        Assert.Null(Files.FileIdentity.Of(file));
    }
}
