using System.Data.Common;

namespace Akka.Consensus.Seats.Database;

/// <summary>Notices a commit that PostgreSQL reports as successful, although its standby may lack it. Not thread-safe.</summary>
/// <remarks>
/// <para>
/// A commit first reaches the primary's disk, and then waits for the synchronous standby. The driver's timeout and <c>pg_cancel_backend</c>
/// end only that wait. The server then shows the rows to all sessions, and reports success. The only sign is a warning, so the session's
/// <c>client_min_messages</c> must let warnings through.
/// </para>
/// <para>
/// A read therefore proves nothing. But the standby receives commits in order, so a commit that was not cancelled proves that the standby
/// has all that the same server showed before.
/// </para>
/// </remarks>
internal sealed class CommitWatch
{
    // The warning has the generic SQLSTATE 01000, and its text is translated. But it names the server's function that has raised it.
    private const string WaitForStandby = "SyncRepWaitForLSN";

    private readonly DbConnection _connection;
    private bool _wasCancelled;

    /// <param name="connection">A connection of Npgsql.</param>
    public CommitWatch(DbConnection connection)
    {
        // ADO.NET's base class has no event for warnings.
        var notice = (_connection = connection).GetType().GetEvent("Notice")!;
        Action<object, EventArgs> handler = OnNotice;
        notice.AddEventHandler(connection, Delegate.CreateDelegate(notice.EventHandlerType!, this, handler.Method));
    }

    public static bool CanWatch(DbConnection connection) => connection.GetType().Name is "NpgsqlConnection";

    /// <summary>Call it before statements that commit.</summary>
    public void Reset() => _wasCancelled = false;

    /// <summary>Call it after them.</summary>
    /// <exception cref="DbException">A commit's wait for the standby was cancelled.</exception>
    public void ThrowIfCancelled()
    {
        if (!_wasCancelled)
            return;

        // The server may be a former primary. The next connection must resolve the host again, and not come from the pool.
        SharedPool.Clear(_connection);
        throw new CancelledCommitException();
    }

    private static object? Property(object? owner, string name) => owner?.GetType().GetProperty(name)?.GetValue(owner);

    private void OnNotice(object sender, EventArgs notice) =>
        _wasCancelled |= Property(Property(notice, "Notice"), "Routine") is WaitForStandby;

    private sealed class CancelledCommitException()
        : DbException("A commit's wait for PostgreSQL's synchronous standby was cancelled, so a failover could lose that commit.");
}
