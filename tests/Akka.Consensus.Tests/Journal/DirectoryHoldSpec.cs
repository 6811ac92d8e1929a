using Akka.Consensus.Journal;
using Xunit;

namespace Akka.Consensus.Tests.Journal;

/// <summary>A data directory is locked through a file, which may be deleted while the process runs.</summary>
public sealed class DirectoryHoldSpec : TestBed
{
    private string Lock => Path.Combine(Folder, "lock");

    [Theory(DisplayName = "A process whose lock file is deleted or replaced should stop voting")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_process_whose_lock_file_is_deleted_should_stop(bool isReplaced)
    {
        using var directory = JournalDirectory.Acquire(Folder);
        Assert.True(directory.Hold.IsConfirmed);

        File.Delete(Lock);
        if (isReplaced)
            await File.WriteAllTextAsync(Lock, "");

        Assert.Contains($"The lock file '{Lock}' was deleted or replaced", (await directory.Hold.Lost.WaitAsync(Patience)).Message,
            StringComparison.Ordinal);
        Assert.False(directory.Hold.IsConfirmed);
    }

    [Fact(DisplayName = "A process should keep its directory when its lock file is only touched")]
    public void A_lock_file_that_is_touched_should_change_nothing()
    {
        using var directory = JournalDirectory.Acquire(Folder);

        File.SetLastWriteTimeUtc(Lock, DateTime.UtcNow.AddHours(1));
        directory.Confirm();

        Assert.True(directory.Hold.IsConfirmed);
        Assert.False(directory.Hold.Lost.IsCompleted);
    }

    [Fact(DisplayName = "After the lock file is deleted, a second process should not vote until the first has certainly stopped")]
    public void A_second_process_should_wait_for_the_first()
    {
        using var first = JournalDirectory.Acquire(Folder);
        first.OpenMark("journal").Dispose();
        File.Delete(Lock);

        using var second = JournalDirectory.Acquire(Folder);

        Assert.False(first.Hold.IsConfirmed);
        Assert.True(second.Hold.IsConfirmed);
    }

    [Theory(DisplayName = "A third process should also wait if the second was killed while it waited for the first")]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Tier", "gate")]
    public void A_third_process_should_wait_for_the_first(bool hasWaited)
    {
        using var first = JournalDirectory.Acquire(Folder);
        first.OpenMark("journal").Dispose();
        File.Delete(Lock);
        if (hasWaited)
            Assert.Throws<TimeoutException>(() => JournalDirectory.Acquire(Folder, _ => throw new TimeoutException("killed")));
        else
            File.WriteAllText(Lock, "");

        using var third = JournalDirectory.Acquire(Folder);

        Assert.False(first.Hold.IsConfirmed);
        Assert.True(third.Hold.IsConfirmed);
    }

    [Fact(DisplayName = "A process should not wait if its predecessor already waited and held the directory exclusively")]
    public void A_process_should_not_wait_when_another_has()
    {
        using (var first = JournalDirectory.Acquire(Folder))
            first.OpenMark("journal").Dispose();
        File.Delete(Lock);
        var waits = 0;
        JournalDirectory.Acquire(Folder, _ => waits++).Dispose();

        JournalDirectory.Acquire(Folder, _ => waits++).Dispose();

        Assert.Equal(1, waits);
    }
}
