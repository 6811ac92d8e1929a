using System.Runtime.InteropServices;
using Akka.Actor;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Files;
using Akka.Consensus.Journal;
using Microsoft.Win32.SafeHandles;

namespace Akka.Consensus;

/// <summary>
/// A file that names the command or query which a state machine is working on. No code runs after a stack overflow, so only this can tell
/// the next start what ended the process. Thread-safe.
/// </summary>
/// <remarks>
/// A process may also be killed during an innocent call. So only a call that was under way at two ends in a row is not tried again, and
/// only by the same build. The file is not synced: it must outlive the process, not the machine.
/// <para>
/// It also records the last completed command, so that a restarted node can confirm a skip. After a power loss the file may be out of date,
/// so that record counts only in the boot of the operating system that wrote it.
/// </para>
/// </remarks>
internal sealed class CrashMark : IDisposable
{
    private const int EndsToGiveUp = 2;

    private readonly Lock _gate = new();
    private readonly string _path;
    private readonly Guid _boot;
    private SafeFileHandle? _file;
    private Content _content;

    private CrashMark(string path, Guid boot) => (_path, _boot) = (path, boot);

    /// <summary>The call that was under way when the last process ended: a command's log index, or see <see cref="Of"/>.</summary>
    public long? Found { get; private set; }

    /// <inheritdoc cref="IApplicationStateMachine.CompletedAtMost"/>
    public long? CompletedAtMost
    {
        get
        {
            lock (_gate)
                return IsComplete(_content) ? _content.Completed : null;
        }
    }

    /// <summary>The number of a query. It is negative, so that it is no log index.</summary>
    public static long Of(ReadOnlySpan<byte> query)
    {
        var print = Fingerprint.Empty;
        print.Add(query);
        return unchecked((long)print.Value) | long.MinValue;
    }

    /// <summary>Opens the mark of a state machine in a voter's data directory, until the ActorSystem ends.</summary>
    /// <returns>Null if the voter has already closed its journal.</returns>
    public static CrashMark? Open(ActorSystem system, string dataDirectory, string name, Guid build)
    {
        var id = Fingerprint.Empty;
        id.Add(name);
        var path = Path.Combine(Path.GetFullPath(dataDirectory), $"applying-{id.Value:x16}");
        if (JournalExtension.Get(system).OpenFile(() => Open(path, build, ReadBoot())) is not { } mark)
            return null;
        if (mark.Found is { } call)
        {
            system.ConsensusLog().Warning("The previous process of this node exited while the state machine '{0}' was {1}.", name,
                call > 0 ? $"applying the command at log index {call}" : "answering a query");
        }

        system.WhenTerminated.ContinueWith(_ => mark.Dispose(), CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default);
        return mark;
    }

    /// <summary>Opens a mark. If the file cannot be used, the mark does nothing.</summary>
    /// <param name="path">The file.</param>
    /// <param name="build">Identifies the state machine's code.</param>
    /// <param name="boot">Identifies this boot of the operating system; empty if that is unknown.</param>
    public static CrashMark Open(string path, Guid build, Guid boot = default)
    {
        var mark = new CrashMark(path, boot);
        var found = default(Content);
        Try(() =>
        {
            mark._file = OwnFile.Open(path);
            RandomAccess.Read(mark._file, MemoryMarshal.AsBytes(new Span<Content>(ref found)), 0);
        });
        var (suspect, ends) = found.Build == build ? (found.Suspect, found.Ends) : (0, 0);
        if (found.Applying != 0)
            (mark.Found, suspect, ends) = (found.Applying, found.Applying, suspect == found.Applying ? ends + 1 : 1);
        var (completed, completeIn) = mark.IsComplete(found) ? (found.Completed, boot) : (0, Guid.Empty);
        mark.Store(new Content(Applying: 0, suspect, ends, build, completed, completeIn));

        // Otherwise a volume that returns to an earlier host after a power failure could still show that host's boot, with old content.
        if (mark._file is { } file)
            Try(() => DiskSync.File(file));
        return mark;
    }

    /// <summary>A call begins.</summary>
    /// <param name="call">The call.</param>
    /// <param name="enrolledAt">See <see cref="CallContext.EnrolledAt"/>.</param>
    /// <exception cref="CrashedBeforeException">It must not.</exception>
    public void Begin(long call, long? enrolledAt = null)
    {
        lock (_gate)
        {
            if (_content.Suspect == call && _content.Ends >= EndsToGiveUp)
            {
                throw new CrashedBeforeException("It has crashed the process twice, possibly with a stack overflow. "
                    + $"To retry it, deploy a new build, or delete {_path} and restart the node.");
            }

            var next = _content with { Applying = call };
            if (enrolledAt is { } earlier && !IsComplete(next))
                next = next with { Completed = Math.Max(next.Completed, earlier), CompleteIn = _boot };
            Store(next);
        }
    }

    /// <summary>A call has returned, or thrown. It is completed unless it threw because of its process.</summary>
    public void End(long call, bool isCompleted)
    {
        lock (_gate)
        {
            var completed = isCompleted ? Math.Max(_content.Completed, call) : _content.Completed;
            Store(_content with { Applying = 0, Ends = _content.Suspect == call ? 0 : _content.Ends, Completed = completed });
        }
    }

    /// <summary>The process ends in order.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            Store(_content with { Applying = 0 });
            _file?.Dispose();
            _file = null;
        }
    }

    // A full disk must not make a command fail on this voter alone.
    private static bool Try(Action use)
    {
        try
        {
            use();
            return true;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The journal reports a broken disk.
            return false;
        }
    }

    private static Guid ReadBoot()
    {
        var boot = Guid.Empty;
        if (OperatingSystem.IsLinux())
            Try(() => _ = Guid.TryParse(File.ReadAllText("/proc/sys/kernel/random/boot_id"), out boot));
        return boot;
    }

    private bool IsComplete(Content content) => _boot != Guid.Empty && content.CompleteIn == _boot;

    private void Store(Content content)
    {
        _content = content;
        if (_file is not { } file)
            return;

        // The next process must not trust a file that lacks a completed command.
        if (!Try(() => RandomAccess.Write(file, MemoryMarshal.AsBytes(new ReadOnlySpan<Content>(in content)), 0)))
            Try(() => File.Delete(_path));
    }

    // Completed covers all earlier processes only in the boot that CompleteIn names.
    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Content(long Applying, long Suspect, long Ends, Guid Build, long Completed, Guid CompleteIn);
}
