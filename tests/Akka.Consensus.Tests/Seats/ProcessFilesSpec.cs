using Akka.Consensus.Journal.Seats;
using Xunit;

namespace Akka.Consensus.Tests.Seats;

public sealed class ProcessFilesSpec : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("akka-consensus-").FullName;

    [Fact]
    public void Only_the_free_lock_of_the_very_file_should_prove_an_exit()
    {
        using ProcessFiles running = new(_root, "group", process: 1), exited = new(_root, "group", process: 2);
        using var asking = new ProcessFiles(_root, "group", process: 3);
        var path = Path.Combine(asking.Folder, "0000000000000002.lock");
        exited.Dispose();
        using var elsewhere = new ProcessFiles(Path.Combine(_root, "copy"), "group", process: 4);
        File.Copy(path, Path.Combine(elsewhere.Folder, Path.GetFileName(path)));

        // An overlay or a network file system gives no proof.
        using var handle = File.OpenHandle(Path.Combine(_root, "probe"), FileMode.Create, FileAccess.Write);
        long[] proven = OperatingSystem.IsLinux() && Files.FileIdentity.Of(handle) is null ? [] : [2];
        Assert.Equal(proven, asking.FindExited([1, 2, 5]));
        Assert.Empty(elsewhere.FindExited([2]));

        asking.Sweep(holders: [2]);
        Assert.Equal(3, Directory.GetFiles(asking.Folder).Length);
        asking.Sweep(holders: []);
        Assert.Equal(3 - proven.Length, Directory.GetFiles(asking.Folder).Length);
    }

    public void Dispose() => Directory.Delete(_root, recursive: true);
}
