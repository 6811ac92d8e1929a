using System.Security.Cryptography;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Files;
using Akka.Consensus.Serialization;
using Google.Protobuf;
using Proto = Akka.Consensus.Serialization.Proto;

namespace Akka.Consensus.Actors.Restoring;

/// <summary>A backup as a file: a line that names the format, a protobuf message, and the SHA-256 of that message.</summary>
internal static class BackupFile
{
    private const int WriteBufferBytes = 64 * 1024;

    private static ReadOnlySpan<byte> Header => "akka-consensus backup\n"u8;

    /// <summary>Writes the file, readable only by its owner. An earlier file stays until the new one is complete and on the disk.</summary>
    public static void Write(string path, Backup backup)
    {
        var partial = $"{path}.{Path.GetRandomFileName()}";
        var file = PrivateAccess.Create(partial);
        try
        {
            using (file)
            {
                Write(file, backup);
                DiskSync.File(file);
            }

            DiskSync.Move(partial, path);
        }
        finally
        {
            File.Delete(partial);
        }
    }

    /// <summary>Writes the bytes of the file to a stream.</summary>
    public static void Write(Stream to, Backup backup)
    {
        var content = new Proto.Backup
        {
            // The state has the format of the group's level. So while the group may go back to a release, that release reads its backups.
            Version = Math.Max(Versions.Second, backup.Membership.Level),
            Membership = MembershipMapping.ToProto(backup.Membership),
            Snapshot = EventMapping.ToProto(backup.Snapshot),
            Registers = RegisterMapping.ToProto(ballot: null, backup.Registers),
            OmittedMaps = { backup.OmittedMaps },
        };
        to.Write(Header);

        // Hashed on its way to the stream, so that a large state is not copied once more.
        using var hash = SHA256.Create();
        using (var hashed = new CryptoStream(to, hash, CryptoStreamMode.Write, leaveOpen: true))
        using (var output = new CodedOutputStream(hashed, WriteBufferBytes, leaveOpen: true))
            content.WriteTo(output);
        to.Write(hash.Hash);
    }

    /// <summary>Whether a stream begins as a backup does.</summary>
    public static bool HasHeader(Stream from)
    {
        Span<byte> first = stackalloc byte[Header.Length];
        return first[..from.ReadAtLeast(first, first.Length, throwOnEndOfStream: false)].SequenceEqual(Header);
    }

    /// <summary>Reads the file, and checks it.</summary>
    /// <exception cref="InvalidDataException">It is not a backup, is damaged, or is of a later version.</exception>
    public static Backup Read(string path)
    {
        using var file = File.OpenRead(path);
        return Read(file, path);
    }

    /// <summary>Reads a stream once, to its end, so that it may be a pipe.</summary>
    /// <exception cref="InvalidDataException">It is not a backup, is damaged, or is of a later version.</exception>
    public static Backup Read(Stream from, string path)
    {
        if (!HasHeader(from))
            throw new InvalidDataException(
                $"{path} is not a backup, or its header is damaged. Use a file that `akka-consensus backup` has written.");
        using var rest = new MemoryStream(from.CanSeek ? (int)Math.Clamp(from.Length, 0, Array.MaxLength) : 0);
        from.CopyTo(rest);
        var bytes = rest.GetBuffer().AsSpan(0, (int)rest.Length);
        var content = bytes[..Math.Max(0, bytes.Length - SHA256.HashSizeInBytes)];
        if (!bytes[content.Length..].SequenceEqual(SHA256.HashData(content)))
            throw new InvalidDataException($"{path} is truncated or damaged (checksum mismatch). Use another copy or an earlier backup.");
        var proto = Proto.Backup.Parser.ParseFrom(content);
        if (proto.Version > Versions.Current)
            throw new InvalidDataException($"The backup {path} has format {proto.Version}, but this program supports only formats up to "
                + $"{Versions.Current}. Use a newer version.");
        return new Backup(MembershipMapping.FromProto(proto.Membership), EventMapping.FromProto(proto.Snapshot),
            RegisterMapping.Proposals(proto.Registers))
        {
            OmittedMaps = proto.OmittedMaps,
        };
    }
}
