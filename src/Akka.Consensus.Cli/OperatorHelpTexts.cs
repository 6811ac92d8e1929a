namespace Akka.Consensus.Cli;

/// <summary>The <see cref="HelpTexts"/> of the commands that change or save the group itself.</summary>
internal static class OperatorHelpTexts
{
    public const string Members = """
        Start a new node first, with a new id and an empty folder: akka-consensus node --id node-4 --join
        It learns the log before it votes, and the group serves all the while. An id is used only once. One change is under way at a time;
        it goes on if this command is interrupted, and the command may be repeated. To cancel a change, remove the node that it waits for.
        Afterwards, name the new nodes in akka.cluster.seed-nodes and in the clients' contacts, for their next start. If you use
        transactions, keep a removed node's folder until no participant is in doubt: started again, it serves those that began with it.
        If the group has maps whose strategy is not paxos, removing a founder needs --force: those maps lose a copy for good.

        Examples:
          akka-consensus members                                 who votes since which entry, who learns, who is leaving
          akka-consensus members replace node-2 --with node-4    node-2 has lost its disk, or its machine is gone
          akka-consensus members add node-5 node-6
          akka-consensus members add node-7 --learner            for reads, and as a spare
          akka-consensus members promote node-7
          akka-consensus members remove node-1 --dry-run

        Exit codes: 0 done; 1 refused, or a new voter does not vote; 64 wrong usage; 75 cluster not reachable, or no quorum: the outcome is
        unknown, ask again.
        """;

    public const string Transfer = """
        Examples:
          akka-consensus leader transfer node-2

        Exit codes: 0 it leads; 1 it is no voter, or does not take over; 64 wrong usage; 75 cluster not reachable, or no quorum.
        """;

    public const string Drain = """
        The node hands over its leadership, and sends new sessions to the leader, until it restarts. It still votes. Drain and restart one
        node at a time.

        Examples:
          akka-consensus node drain node-1 && systemctl restart akka-consensus

        Exit codes: 0 it may be stopped; 1 the group cannot spare it; 64 wrong usage; 75 node not reachable, or no quorum.
        """;

    public const string StateMachines = """
        A state machine is running; or it answers and has a problem: not-saved, disputed; or it does not answer on that node: differs,
        stalled, failed, outdated, missing, retired. Locks work in every condition. Each problem says what to do.
        BYTES is the size of the last saved state. VERSION is that of the node's code, and IN-EFFECT the one that the log has set.
        A Paxos map is listed as akka.consensus.maps/NAME. NAME alone means the map too, unless a state machine has that name.

        Examples:
          akka-consensus state-machines
          akka-consensus state-machines --json
          akka-consensus state-machines skip orders 48211               no member can apply the command at that log index
          akka-consensus state-machines repair orders                   the nodes that differ take the majority's state
          akka-consensus state-machines repair orders --from node-2     all take the state of node-2, and lose their own
          akka-consensus state-machines retire prices --force           its data is dropped for good

        Exit codes: 0 listed, or done; 1 refused, or the voters do not agree within --wait; 64 wrong usage;
          75 cluster not reachable, or no quorum: the outcome is unknown, ask again.
        """;

    public const string Backup = """
        The file holds the state machines and Paxos maps at one index, the decided registers, the members and the epoch of the tokens.
        It is read from followers, and replaces an earlier backup only when it is complete. Keep it as private as the group's data.
        It holds no maps of other strategies, and the command names them.

        Examples:
          akka-consensus backup monday.backup
          akka-consensus backup verify monday.backup
          akka-consensus backup monday.backup --json
          akka-consensus backup - | gzip > monday.backup.gz

        Exit codes: 0; 1 the file is damaged, or cannot be written; 64 wrong usage; 75 cluster not reachable, or no quorum.
        """;

    public const string Restore = """
        Run it for one node only. That node becomes the only voter of a new group; add the others with `members add`. All sessions end,
        and every new token is above every token of the backup's epoch. Stop the old group first, and use only ids that it never had.
        If the group was restored or recovered since this backup was taken, give an --epoch above the one that was printed then.

        Examples:
          akka-consensus restore monday.backup --id node-11 && akka-consensus up --nodes 3
          akka-consensus restore monday.backup --id a --config site.conf --config a.conf --data /var/lib/akka-consensus

        Exit codes: 0; 1 the file is damaged, or the folder has a journal; 64 wrong usage or configuration.
        """;

    public const string Recover = """
        The last resort: it can lose what clients were told is done. While a majority runs, use `members replace` instead.
        Stop all survivors. It says what one has, and changes nothing until a sentence is typed. Do that on only one: the voter with the
        highest ballot, and then the longest log. All sessions end, every new token is above every old one, and the other members of
        the old group are refused. Add nodes with new ids afterwards. If it is interrupted, run it again before the node starts.
        With --json, the warning and the prompt go to standard error; the sentence is still required.

        Examples:
          akka-consensus recover --id node-1

        Exit codes: 0; 1 not confirmed, the node runs, or its journal cannot be used; 64 wrong usage or configuration.
        """;

    public const string Contention = """
        A root blocker holds a lock that others wait for, and waits for none itself. WAITING and WAITED include those who wait for it
        through other holders. `top` covers the last five minutes, by the part of a name up to its first slash, colon or digit.

        Examples:
          akka-consensus status
          akka-consensus blockers --json
          akka-consensus top

        Exit codes: 0; 1 `status` has found a problem; 75 no quorum: what is printed is what one node knew last.
        """;

    public const string WebConsole = """
        It listens on loopback only, and prints its address with a token. Whoever has the token may look, and act as this process may.
        For JSON: curl -H "Authorization: Bearer TOKEN" "http://127.0.0.1:PORT/?format=json"

        Examples:
          akka-consensus console
          akka-consensus console --port 8080 --contact 10.0.0.7:4053

        Exit codes: 0 ended by a signal; 1 the port is in use; 75 no node answered at the start.
        """;
}
