using System.Data.Common;

namespace Akka.Consensus.Seats.Database;

/// <summary>A commit is on the primary, but perhaps not on its synchronous standby. Like a lost connection, this is transient.</summary>
internal sealed class CancelledCommitException()
    : DbException("A commit's wait for PostgreSQL's synchronous standby was cancelled, so a failover could lose that commit.");
