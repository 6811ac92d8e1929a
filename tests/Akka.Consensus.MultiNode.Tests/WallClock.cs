using System.Globalization;

namespace Akka.Consensus.MultiNode.Tests;

/// <summary>
/// A wall clock that can be changed while processes run. It uses libfaketime, so that the machine's own clock is not touched. The monotonic
/// clock is unaffected.
/// </summary>
public sealed class WallClock : IDisposable
{
    private static readonly string[] Folders =
        ["/usr/lib/x86_64-linux-gnu/faketime", "/usr/lib/aarch64-linux-gnu/faketime", "/usr/lib64/faketime", "/usr/lib/faketime"];

    private readonly string _file = Path.GetTempFileName();

    public WallClock() => SetOff(TimeSpan.Zero);

    /// <summary>The <c>env</c> arguments that make a process and its children use this clock. They reread it every second.</summary>
    public IReadOnlyList<string> Environment =>
    [
        $"LD_PRELOAD={Library}", $"FAKETIME_TIMESTAMP_FILE={_file}", "FAKETIME_CACHE_DURATION=1", "FAKETIME_DONT_FAKE_MONOTONIC=1",

        // A workaround for old systems. It is on by default and slows down every wait in .NET.
        "FAKETIME_FORCE_MONOTONIC_FIX=0",
    ];

    /// <summary>The path of libfaketime. The tests fail without it.</summary>
    public static string Library => Folders.Select(f => Path.Combine(f, "libfaketimeMT.so.1")).FirstOrDefault(File.Exists)
        ?? throw new InvalidOperationException("libfaketime is missing: apt-get install faketime");

    /// <summary>Sets the clock to an offset from the real time.</summary>
    public void SetOff(TimeSpan by)
    {
        // Replace the file atomically, so that a reader sees either the old or the new value.
        var changed = _file + ".new";
        File.WriteAllText(changed, by.TotalSeconds.ToString("+0;-0", CultureInfo.InvariantCulture));
        File.Move(changed, _file, overwrite: true);
    }

    public void Dispose() => File.Delete(_file);
}
