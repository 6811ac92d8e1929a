namespace Akka.Consensus.Simulation.Kit;

/// <summary>The rules behind the short names in <see cref="Subject.Oracles"/>. Any other oracle is named by its rule.</summary>
internal static class OracleRules
{
    public static IReadOnlyDictionary<string, string> ByName { get; } = new OrderedDictionary<string, string>
    {
        // Paxos
        ["P1"] = "a promise never goes down, neither the stored nor the sent one",
        ["P2"] = "no acceptor votes below its promise",
        ["P3"] = "a ballot has one value for each log index or register; only one proposer uses it, and not again after a restart",
        ["P4"] = "a proposal follows from the answers of a phase-1 quorum: it has the value, or the log, of the highest accepted "
            + "ballot",
        ["P5"] = "only one value is chosen",
        ["P6"] = "a chosen value was proposed",
        ["P7"] = "a value that a node reports as chosen is chosen, and stays chosen",
        ["P8"] = "everything that a process has sent would still be true if it crashed now and recovered",
        ["P9"] = "each phase-1 quorum overlaps with each phase-2 quorum",
        ["reads"] = "a read of a register returns any value that was chosen before the read was sent",
        ["amnesia"] = "a node that has lost its journal neither votes nor proposes",

        // The log
        ["M1"] = "all nodes agree on the chosen entry at each index",
        ["M2"] = "replicas at the same index have the same past",
        ["M3"] = "entries are applied without gaps",
        ["M4"] = "each request is carried out once, and a retry gets the same answer",
        ["M5"] = "a leader has every chosen entry before it answers",
        ["M6"] = "nothing that was acknowledged is lost while the disks of a quorum survive",
        ["M7"] = "a linearizable read includes everything that was acknowledged before it was sent",
        ["M8"] = "a command for an application's own state machine is carried out once, after everything that was answered before the "
            + "command was sent",
        ["E1"] = "a hand-over replaces only the leader that hands over",
        ["C2"] = "a sequential read is never older than what its client has seen, its own changes included, also after a change of "
            + "node or a restart",
        ["C3"] = "a causal read is never older than its token",
        ["S1"] = "a snapshot equals the result of a replay; from format 3 on, its bytes may differ between nodes",
        ["S2"] = "an entry is dropped only if a quorum has a snapshot of it",
        ["D1"] = "a changed bit in a journal is detected",

        // Locks and sessions
        ["L1"] = "a lock has one holder at each index, or several in compatible modes; a request for several locks gets all or none",
        ["L2"] = "fencing tokens rise",
        ["L3"] = "a resource that refuses lower tokens never refuses a client that believes that it holds the lock",
        ["L4"] = "the owner changes only by its release, the end of its session, or an operator",
        ["L5"] = "no session ends before its time to live",
        ["L6"] = "grants follow the order of the log",
        ["L7"] = "a release with another owner's token does nothing",
        ["L8"] = "a request gets one token, however often it is sent",
        ["L9"] = "a free lock is granted to its waiters in the same step",
        ["L10"] = "a client that believes that it holds a lock holds it, in real time",
        ["L11"] = "a lost lock is not granted again before the delay that its holder requested",
        ["L12"] = "a message that another client sends in the name of a session does nothing",
        ["L13"] = "if operators have a secret, nobody else can force-release a lock or close a session",
        ["L14"] = "no lock is held longer than its owner requested",
        ["L15"] = "the lock table shows what was requested, in every field",
        ["L16"] = "the history has each event once",
        ["L17"] = "an owner that has lost a lock gets none of the locks for which it waits",

        // The application's state machines
        ["A1"] = "whatever a state machine does, a bystander keeps its lock, and waits less than an election timeout for a free one",
        ["A2"] = "each answer and each saved state of the map is that of the reference, unless its node computes otherwise; no skip "
            + "takes back a result or an answer to a query that any member has sent",
        ["A3"] = "a correct copy is flagged only if a majority of the voters is wrong, and is in dispute only with a wrong voter; "
            + "voters that lack the locale count for neither against a voter that has it",
        ["A4"] = "a copy that is flagged as differing computes no answer",
        ["A5"] = "code never gets a command that needs a later version; a version takes effect only when every voter has it",
        ["A6"] = "once a state machine is known to be slow, a command that is admitted waits less than two election timeouts",
        ["A7"] = "a saved state, and the commands that a voter keeps beside it, stay within their limits; until it has caught up after "
            + "a start, it may also keep the log since its snapshot",
        ["A8"] = "a restarted node is not ready before its state machine has all that a query had seen before the restart",
        ["A9"] = "no snapshot has a state that was computed without its locale in place of the commands",

        // Transactions
        ["AC1"] = "all participants that decide agree",
        ["AC2"] = "a transaction commits only if all participants voted yes",
        ["AC3"] = "a transaction aborts only after a no or a fault",
        ["AC4"] = "a decision is final",
        ["AC6"] = "no transaction is reported as forgotten while the outcomes fit into the limit",
        ["once"] = "each operation is carried out once",
        ["money"] = "no money is created or lost",
        ["isolation"] = "what a participant has read does not change before the decision",
        ["silence"] = "while a participant is unresponsive, the messages do not grow with the waiting transactions, and no attempt begins",
        ["read-only"] = "a participant that only reads has nothing to carry out",
        ["T1"] = "the history is strictly serializable, and each commit is atomic, also after its id has expired",
        ["T2"] = "a participant commits or refuses an id once, until the id is too old or too many later ones have followed it",
        ["T3"] = "a call returns the true outcome, and a repeat the first one with its results; no call returns a conflict, or gives "
            + "up early",
        ["T4"] = "no transaction passes an older one that waits for a conflicting key",
        ["T8"] = "an entity never votes yes on a transaction that it has ended or called unknown, even after a replay without expiry",
        ["T10"] = "a message that reaches an entity after an answer at the decision sees the commit",

        // Together
        ["apart"] = "a request to one group is never chosen in another",

        // Members
        ["R1"] = "each index has one entry and one configuration; each membership continues the one before",
        ["R2"] = "nothing follows a stop-sign in its configuration, and a node that knows it to be chosen no longer votes there",
        ["R3"] = "nobody votes in a configuration without the chosen log before it",
        ["R4"] = "only a majority of one configuration's voters chooses an entry",
        ["R5"] = "an id that has left never comes back",
        ["R6"] = "a register keeps its value in every later configuration",
        ["R7"] = "a new group has higher tokens, and a restored or recovered one takes no message of the old one",
        ["R8"] = "an operator is told that a change is done only when each of its new voters has voted",
        ["R9"] = "a client takes no answer from another group than the one that it has met",
        ["R10"] = "a group begins only when `voters` nodes that may bootstrap have stored its first entry; none of them has met a "
            + "member, or has committed to another group",
        ["R11"] = "voters change one at a time, and not for a quick restart; only a later incarnation removes one; the number of voters "
            + "changes only when the running nodes agree on it",

        // Seats
        ["H1"] = "at most one process has a valid hold on a seat",
        ["H2"] = "a process trusts only a row that once was the last row of the table of seats",
        ["H3"] = "a holder reads every write that counts, and a snapshot at least as new as the last one that counts",
        ["H4"] = "a write or snapshot counts only if it was stored while its process had the seat",
        ["H5"] = "no write counts behind a row that the database has lost",
        ["H6"] = "only one id may ever bootstrap",
        ["H7"] = "a journal is discarded only if the group has removed its id, and no transaction can need it",
        ["H8"] = "a hold ends before another process could take the seat, had it challenged the holder just after its last update",
        ["H9"] = "a loss of rows is recorded only if the database has lost some",
        ["H10"] = "a process writes rows back only with a hold, and changes no database that was restored without it",
        ["H11"] = "a process contacts only processes that use its database",

        // Limits
        ["B1"] = "nothing that an input can make grow exceeds its limit",
        ["B2"] = "nothing is proposed twice in a ballot",
        ["B3"] = "a message fits into its frame",
        ["B4"] = "what clients can make a voter store stays within its limit in bytes",
        ["B5"] = "the roles of a transaction do not answer one another without end",

        // Storage and crashes
        ["rows"] = "a journal has only rows that an acceptor may write",
        ["journal"] = "a journal that has lost no row is not refused at a restart",
        ["invariant"] = "no core finds one of its own invariants broken",
        ["exception"] = "no core throws an unexpected exception",
    };
}
