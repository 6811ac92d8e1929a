using System.Globalization;
using System.Text;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Files;

namespace Akka.Consensus.Locks.Witness;

/// <summary>The one line that a process leaves for whoever closes its session. Each process has a file of its own.</summary>
/// <param name="Proof">The <see cref="FileIdentity"/> of the file that the process locks until it exits, or <see cref="GivenUp"/>.</param>
/// <param name="Session">Its latest session.</param>
/// <param name="Secret">The secret of that session.</param>
/// <param name="Member">Its id in the Akka cluster; empty if there is nothing to down.</param>
internal sealed record SessionFile(string Proof, SessionId Session, ClientSecret Secret, string Member)
{
    public const string Extension = ".akka-consensus-session";

    /// <summary>The process has given up its locks in a shutdown, without a confirmation. That stays true in a copy of the file.</summary>
    public const string GivenUp = "given-up";

    public const string NoProof = "It needs Linux, and ext4, XFS, Btrfs, ZFS, F2FS or tmpfs. In a container, mount a local volume.";

    private const int MaxBytes = 1024;

    public static string NewPath(string folder) => Path.Combine(folder, $"{Guid.NewGuid():n}{Extension}");

    /// <summary>The files that prove that their sessions may be closed. Deletes the unlocked ones that never will.</summary>
    public static IEnumerable<(string Path, SessionFile Content)> FindProven(string folder, Action<string> warn)
    {
        foreach (var path in List(folder, warn))
        {
            if (ReadProven(path, warn) is { } content)
                yield return (path, content);
        }
    }

    public string ToLine() => $"{Proof} {Session.Value:x} {Secret.High:x} {Secret.Low:x} {Member}\n";

    private static string[] List(string folder, Action<string> warn)
    {
        try
        {
            return folder.Length == 0 ? [] : Directory.GetFiles(folder, $"*{Extension}");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            if (failure is not DirectoryNotFoundException)
                warn($"{folder} cannot be read, so sessions are left to expire. Run as the application's user. {failure.Message}");
            return [];
        }
    }

    private static SessionFile? ReadProven(string path, Action<string> warn)
    {
        try
        {
            // The lock is shared, so that a slow witness does not keep the successor out.
            using var file = OwnFile.Open(path);
            if (!OwnFile.Share(file))
                return null;
            var bytes = new byte[MaxBytes];
            var content = Parse(Encoding.UTF8.GetString(bytes, 0, RandomAccess.Read(file, bytes, 0)));
            if (content is not null && (content.Proof == GivenUp || content.Proof == FileIdentity.Of(file)))
                return content;
            if (content is not null)
                warn($"{path} is a copy, or is from another host or boot. Session {content.Session.Value} is left to expire.");
            File.Delete(path);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or NotSupportedException)
        {
            warn($"A session file cannot be used, so its session is left to expire. Run as the file's owner. {failure.Message}");
        }

        return null;
    }

    // The rest of a longer, earlier line may follow.
    private static SessionFile? Parse(string text) =>
        text.Split('\n') is [var line, _, ..] && line.Split(' ') is [var proof, var session, var high, var low, var member]
        && (Number(session), Number(high), Number(low)) is ({ } id, { } first, { } second) && Command.IsInRange((long)id)
            ? new SessionFile(proof, new SessionId((long)id), new ClientSecret(first, second), member)
            : null;

    private static ulong? Number(string text) =>
        ulong.TryParse(text, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var number) ? number : null;
}
