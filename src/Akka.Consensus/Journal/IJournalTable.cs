using Akka.Persistence;

namespace Akka.Consensus.Journal;

/// <summary>What the journal plugin needs of a store. Call the methods only on <see cref="Thread"/>.</summary>
internal interface IJournalTable
{
    /// <summary>The name of <see cref="Thread"/> in a debugger.</summary>
    const string ThreadName = "akka.consensus.journal";

    /// <summary>Does all work in order. So a restarted role reads everything that its previous incarnation wrote.</summary>
    StoreThread Thread { get; }

    /// <summary>Writes rows with one sync. They are on disk when this returns. If it throws, it is unknown what was written.</summary>
    void Write(IReadOnlyList<IPersistentRepresentation> rows);

    /// <summary>At most <paramref name="max"/> rows of a role, in order, between two sequence numbers that are included.</summary>
    List<IPersistentRepresentation> Read(string persistenceId, long from, long to, int max);

    /// <summary>The sequence number of a role's last row; 0 if it has none. A role deletes only below its last checkpoint.</summary>
    long Highest(string persistenceId);

    /// <summary>Deletes a role's rows up to a sequence number.</summary>
    void Delete(string persistenceId, long upTo);
}
