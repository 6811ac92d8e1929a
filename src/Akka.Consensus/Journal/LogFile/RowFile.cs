using Akka.Consensus.Core.Support;
using Akka.Consensus.Files;
using Microsoft.Win32.SafeHandles;

namespace Akka.Consensus.Journal.LogFile;

/// <summary>
/// The rows of all roles of a node in one file that is only appended to. Every change is on the disk when its call returns. After a failed
/// write the file can be used again: the next write removes what the failed one has left. Not thread-safe.
/// </summary>
/// <remarks>
/// The file is filled with zeros ahead of its rows. A sync then writes only data, and not the file system's own journal. When most of
/// the file is deleted rows, the others are copied to a new file that replaces it. Like SQLite, this relies on a disk that does not
/// change bytes beside those that are being written when the power fails.
/// </remarks>
internal sealed class RowFile : IDisposable
{
    private const int CopiedBatchBytes = 1 << 20;

    // A larger buffer would be on the large object heap, and stay there until a full collection.
    private const int WriteBytes = 64 << 10;

    // Writes wait for a compaction. It copies at most a fifth of the file.
    private const int DeletedPerLiveByte = 4;
    private const long MinDeletedBytes = 2 << 20;

    private static readonly byte[] Zeros = new byte[256 << 10];

    private readonly string _path;
    private SafeFileHandle _file;
    private BatchFormat _format;
    private RowIndex _index;

    // The length of the file; null if it is not known that only zeros follow the last batch, on the disk too.
    private long? _length;

    // The state of the file when a compaction last failed; null if the last one did not.
    private (long Bytes, long End)? _failed;
    private volatile bool _isDisposed;

    private RowFile(string path, SafeFileHandle file)
    {
        var scan = new RowFileScan(file);
        (_path, _file, _format, _index) = (path, file, scan.Format, scan.Index);
    }

    /// <summary>The roles that have rows.</summary>
    public IEnumerable<string> Roles => _index.Roles;

    private string NextPath => _path + ".new";

    // A write that hung until after the node's end must not open the file again.
    private SafeFileHandle Handle => _file.IsClosed && !_isDisposed ? _file = OpenHandle(_path) : _file;

    /// <summary>After a failure, a compaction is tried again when there is much less to copy, or more to gain.</summary>
    private bool IsCompactionDue => _index.End - _index.Bytes >= Math.Max(MinDeletedBytes, DeletedPerLiveByte * _index.Bytes)
        && (_failed is not var (bytes, end) || _index.Bytes <= bytes / 2 || _index.End >= end + MinDeletedBytes);

    /// <summary>Creates a file, or replaces it. It gets its name only when it is complete.</summary>
    /// <param name="path">The file.</param>
    /// <param name="rows">Its first rows. Those of a role are in order, and may begin at any number.</param>
    /// <exception cref="IOException">The file cannot be written.</exception>
    public static void Create(string path, IEnumerable<LogRecord> rows)
    {
        WriteNew(path + ".new", BatchFormat.New(), rows);
        DiskSync.Move(path + ".new", path);
    }

    /// <summary>Opens a file and reads it, without changing it.</summary>
    /// <exception cref="InvalidDataException">The file is damaged; the message says how.</exception>
    /// <exception cref="IOException">The file cannot be read, or another process has it open.</exception>
    public static RowFile Open(string path)
    {
        var file = OpenHandle(path);
        try
        {
            return new RowFile(path, file);
        }
        catch
        {
            OwnFile.Close(file);
            throw;
        }
    }

    /// <summary>The number of a role's last row; 0 if it has none.</summary>
    public long Highest(string role) => _index.Highest(role);

    /// <summary>The rows of a role from a number on. Do not change the file while you read them.</summary>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public IEnumerable<LogRecord> Read(string role, long from) =>
        _index.From(role, from).Select(p => new LogRecord(role, p.Number, RowFileScan.Read(Handle, p.Offset, p.Length)));

    /// <summary>Stores rows: all of them, or none.</summary>
    /// <exception cref="IOException">The write has failed. After a crash the rows may be there all the same.</exception>
    /// <exception cref="InvalidOperationException">A row does not have its role's next number. Nothing was written.</exception>
    public void Append(IReadOnlyList<LogRecord> rows)
    {
        var highest = new Dictionary<string, long>();
        foreach (var (role, number, _) in rows)
        {
            var last = highest.GetValueOrDefault(role, Highest(role));
            highest[role] = number == last + 1
                ? number : throw new InvalidOperationException($"Row {number} of '{role}' cannot follow row {last}.");
        }

        if (rows.Count > 0)
            Write(rows);
    }

    /// <summary>Deletes the rows of a role up to a number, and frees their space if that is worth it.</summary>
    /// <exception cref="IOException">A write has failed. The rows may be deleted or not.</exception>
    public void Delete(string role, long upTo)
    {
        Write([new LogRecord(role, upTo, Row: null)]);
        if (!IsCompactionDue)
            return;
        try
        {
            Compact();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The role must go on deleting: on a disk that is nearly full, only a smaller copy can succeed.
            _failed = (_index.Bytes, _index.End);
        }
    }

    /// <summary>
    /// Makes sure that what was read is on the disk, and that the disk takes writes. Call it before you rely on a row. The last batch is
    /// written again: its process may have been killed before its sync, or just after that failed.
    /// </summary>
    /// <exception cref="IOException">A write has failed.</exception>
    public void Recover()
    {
        RandomAccess.Write(Handle, RowFileScan.Read(Handle, _index.LastBatch, (int)(_index.End - _index.LastBatch)), _index.LastBatch);
        PrepareForWrites();
        File.Delete(NextPath);
    }

    public void Dispose()
    {
        _isDisposed = true;
        OwnFile.Close(_file);
    }

    /// <summary>
    /// The lock keeps a second process out even if the directory's lock file was deleted: a late write of this one would overwrite the
    /// other's rows. Others may still read the file.
    /// </summary>
    private static SafeFileHandle OpenHandle(string path)
    {
        var file = File.Exists(path) ? OwnFile.OpenLocked(path) : throw new FileNotFoundException($"{path} has disappeared");
        if (OwnFile.Share(file))
            return file;
        file.Dispose();
        throw new IOException($"{path} is in use by another process.");
    }

    /// <summary>Removes what a torn or failed write has left, and syncs the file and its name.</summary>
    /// <returns>The length of the file in bytes.</returns>
    private long PrepareForWrites()
    {
        RandomAccess.SetLength(Handle, _index.End);
        var length = Extend(_index.End);
        DiskSync.File(Handle);
        DiskSync.Folder(Path.GetDirectoryName(_path)!);
        return (_length = length).Value;
    }

    /// <summary>Writes zeros after the end of the file, as far as the disk has room.</summary>
    /// <returns>The length of the file in bytes.</returns>
    private long Extend(long end)
    {
        try
        {
            RandomAccess.Write(Handle, Zeros, end);
            return end + Zeros.Length;
        }
        catch (IOException full) when (DiskSync.IsFull(full))
        {
            return RandomAccess.GetLength(Handle);
        }
    }

    private void Write(IReadOnlyList<LogRecord> records)
    {
        var length = _length ?? PrepareForWrites();
        var batch = _format.Write(_index.End, records);
        var end = _index.End + batch.Length;
        try
        {
            _length = null;
            WriteAt(Handle, batch, _index.End);
            if (end > length)
                length = Extend(end);
            DiskSync.File(Handle);
        }
        catch
        {
            // After a failed sync the kernel may show a batch that is not on the disk, and never will be. The next process must not see it.
            RandomAccess.SetLength(Handle, _index.End);
            throw;
        }

        _length = length;
        _index.Add(records);
    }

    private static void WriteAt(SafeFileHandle file, Rope batch, long offset)
    {
        var buffer = new byte[Math.Min(batch.Length, WriteBytes)];
        for (var done = 0; done < batch.Length; done += buffer.Length)
        {
            var part = buffer.AsSpan(0, Math.Min(buffer.Length, batch.Length - done));
            batch.CopyTo(done, part);
            RandomAccess.Write(file, part, offset + done);
        }
    }

    private void Compact()
    {
        var format = BatchFormat.New();
        var index = WriteNew(NextPath, format, Roles.SelectMany(role => Read(role, from: 0)));

        // Windows cannot replace an open file. Until the new name is synced, either file may survive a power failure: both are right.
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        OwnFile.Close(_file);
        File.Move(NextPath, _path, overwrite: true);
        (_format, _index, _length, _failed) = (format, index, null, null);
        PrepareForWrites();
    }

    private static RowIndex WriteNew(string path, BatchFormat format, IEnumerable<LogRecord> rows)
    {
        var (index, batch, bytes) = (new RowIndex(), new List<LogRecord>(), 0L);
        File.Delete(path);
        try
        {
            using var stream = PrivateAccess.Create(path);
            var file = stream.SafeFileHandle;
            RandomAccess.Write(file, format.Header(), 0);
            foreach (var row in rows)
            {
                batch.Add(row);
                if ((bytes += row.Size) >= CopiedBatchBytes)
                    WriteBatch(file);
            }

            if (batch.Count > 0)
                WriteBatch(file);
            DiskSync.File(file);
            return index;
        }
        catch
        {
            File.Delete(path); // the disk may be full
            throw;
        }

        void WriteBatch(SafeFileHandle file)
        {
            WriteAt(file, format.Write(index.End, batch), index.End);
            index.Add(batch);
            batch.Clear();
            bytes = 0;
        }
    }
}
