namespace Akka.Consensus.Cli;

/// <summary>The <see cref="HelpTexts"/> of the commands that change or save the group itself.</summary>
internal static class OperatorHelpTexts
{
    public const string Members = """
        These commands are for nodes with ids. Nodes with names change their members automatically:
        to replace one, start it with the same name and an empty data directory.
        With ids, first start the new node, with a new id and an empty data directory: akka-consensus node --id node-4 --join
        The node fetches the log before it votes, and the group keeps serving. An id is used only once. Only one change runs at a time. It
        continues if this command is interrupted, and the command can be repeated. To cancel a change, remove the node that it waits for.
        Afterwards, add the new nodes to akka.cluster.seed-nodes and to the clients' contact points. If you use transactions, keep a removed
        node's data directory until no participant is in doubt: a restarted node completes the transactions that began with it.
        If the group has maps whose strategy is not paxos, removing a first voter needs --force, because those maps permanently lose a copy.
        A new node that cannot store snapshots stops fetching the log at 256 MiB. Repair its disk, or remove it.

        Examples:
          akka-consensus members                                 list the voters and learners, and their versions
          akka-consensus members replace node-2 --with node-4    replace a node that has lost its disk or its host
          akka-consensus members add node-5 node-6
          akka-consensus members add node-7 --learner            add a node for reads, and as a spare
          akka-consensus members promote node-7
          akka-consensus members remove node-1 --dry-run

        Exit codes: 0 success; 1 refused, or a new voter does not vote; 64 invalid usage; 75 cluster unreachable, or no quorum. After 75 the
        outcome is unknown, so repeat the command.
        """;

    public const string Transfer = """
        Examples:
          akka-consensus leader transfer node-2

        Exit codes: 0 success; 1 the node is not a voter, or did not take over; 64 invalid usage;
          75 cluster unreachable, or no quorum.
        """;

    public const string AkkaCluster = """
        These commands cover applications that call WithConsensusClustering(). leave and down require the operator secret, if the group
        has one, and wait until the member is removed. Its process exits, and rejoins if it is restarted.

        Examples:
          akka-consensus cluster members
          akka-consensus cluster actors --json
          akka-consensus cluster leave shop-3
          akka-consensus cluster down 10.0.0.7:4053

        Exit codes: 0 success; 1 refused; 64 invalid usage; 75 no quorum responded.
        """;

    public const string Drain = """
        The node hands over its leadership, and sends new sessions to the leader, until it restarts. A node with a name also hands
        its vote to a learner, if there is one. Drain and restart one node at a time.

        Examples:
          akka-consensus node drain node-1 && systemctl restart akka-consensus

        Exit codes: 0 the node can be stopped safely; 1 the group would lose its quorum; 64 invalid usage;
          75 node unreachable, or no quorum.
        """;

    public const string StateMachines = """
        A state machine is available on a node in the conditions running, not-saved and disputed. It is unavailable there in the conditions
        differs, stalled, failed, outdated, missing and retired. Locks work in every condition. Each problem is listed with its remedy.
        BYTES is the size of the last saved state. VERSION is the version of the node's code, and IN-EFFECT is the version in the log.
        A Paxos map is listed as akka.consensus.maps/NAME. NAME alone also means the map, unless a state machine has that name.
        skip is refused if the nodes or the format have changed since the command was sent, or if a node has restarted. Except for a map, a
        restart on the same Linux host without a reboot does not count. A skipped call that has not returned blocks its thread until the
        node restarts. A repair continues after --wait has passed.

        Examples:
          akka-consensus state-machines
          akka-consensus state-machines --json
          akka-consensus state-machines skip orders 48211               no member can apply the command at that log index
          akka-consensus state-machines repair orders                   the nodes that differ take the majority's state
          akka-consensus state-machines repair orders --from node-2     all take the state of node-2, and lose their own
          akka-consensus state-machines retire prices --force           delete its data permanently

        Exit codes: 0 success; 1 refused, or the voters do not agree within --wait; 64 invalid usage; 75 cluster unreachable, or no quorum.
        After 75 the outcome is unknown, so repeat the command.
        """;

    public const string ResolveTransaction = """
        Examples:
          akka-consensus transactions resolve order-17.5c0e6b1f2a9d4e37             shows what each participant knows
          akka-consensus transactions resolve order-17.5c0e6b1f2a9d4e37 --commit
          akka-consensus transactions resolve order-17.5c0e6b1f2a9d4e37 --abandon   for a participant that no longer exists
          akka-consensus transactions resolve --all --abort                         after a restore, or in a new group

        Give the whole id, as `akka-consensus transactions` prints it.
        Use --commit or --abort if the journal with the decision is permanently lost. Its node must not be a member of the group. The
        command never contradicts a decision that a participant or member reports. It cannot know what the caller was told, so check the
        application's records first. It needs the operator secret, if the group has one.
        With --all, a transaction whose decision is known gets that decision, and one refusal does not stop the others.
        Transactions that the present voters can decide are left alone. If a refused transaction stays undecided, the exit code is 1. With
        --all, --json prints the lists transactions and refused.
        A node counts as lost if it was removed, or if a quorum confirms that it is not a member. An id that a new group has reused does not
        count as lost. Add --force if a participant or member does not respond. --commit also needs --force if a participant has no record
        of the transaction, for example because it has only read. Your choice is recorded in a register below akka.consensus/resolved/, so
        that a second operator cannot choose differently.
        After --abandon, a participant that returns may abort a transaction that the others have committed.

        Exit codes: 0 success; 1 refused; 64 invalid usage; 75 cluster unreachable, or no quorum.
        """;

    public const string Backup = """
        The file holds the state machines and Paxos maps at one index, the decided registers, the members and the epoch of the tokens.
        It is read from followers, and replaces an earlier backup only when it is complete. Keep it as private as the group's data.
        Maps with other strategies are not included. The command lists them.

        Examples:
          akka-consensus backup monday.backup
          akka-consensus backup verify monday.backup
          akka-consensus backup monday.backup --json
          akka-consensus backup - | gzip > monday.backup.gz

        Exit codes: 0 success; 1 the file is damaged, or cannot be written; 64 invalid usage; 75 cluster unreachable, or no quorum.
        """;

    public const string Restore = """
        Run this command for one node only. That node becomes the only voter of a new group. Stop the old group first.
        With names, start the other nodes with empty data directories. With ids, use new ids, and add the nodes with `members add`.
        All sessions are closed. New tokens follow this host's clock, so they are higher than all earlier ones.
        The command asks for a confirmation, because nodes of the old group stop if they meet the new one. In a script, add --force.
        To try out a backup while the real group runs, add --drill.

        Examples:
          akka-consensus restore monday.backup --id node-11 && akka-consensus up --nodes 3
          akka-consensus restore monday.backup --drill --name shop-0 --data drill --appsettings appsettings.json --environment Staging
          akka-consensus restore monday.backup --id a --config site.conf --config a.conf --data /var/lib/akka-consensus

        Exit codes: 0 success; 1 not confirmed, the file is damaged, or the data directory has a journal; 64 invalid usage or configuration.
        """;

    public const string Recover = """
        This is the last resort, because it can lose acknowledged changes. While a majority runs, replace the lost nodes instead.
        Stop all surviving nodes. The command shows what a survivor has, and changes nothing until you type a confirmation. Confirm on only
        one node: the voter with the highest ballot, and among those the one with the longest log. All sessions are closed, every new token
        is higher than every old one, and the other members of the old group are refused. Afterwards, add nodes with empty data directories.
        If the command is interrupted, run it again before you start the node.
        With --json, the warning and the prompt go to standard error. The confirmation is still required.

        Examples:
          akka-consensus recover --id node-1

        Exit codes: 0 success; 1 not confirmed, the node is running, or its journal is unusable; 64 invalid usage or configuration.
        """;

    public const string Contention = """
        A root blocker holds a lock that others wait for, and waits for none itself. WAITING and WAITED include those who wait for it
        through other holders. `top` covers the last five minutes, by the part of a name up to its first slash, colon or digit.

        Examples:
          akka-consensus status
          akka-consensus blockers --json
          akka-consensus top

        Exit codes: 0 success; 1 `status` has found a problem; 75 no quorum: the output is the last state that one node knows.
        """;

    public const string Partitions = """
        Lists each partitioned worker that at least one process runs. A replica is `leaving` while it passes its partitions on, as when it
        is stopping. A partition is `unowned` for a moment while it moves. --json lists every partition.

        Examples:
          akka-consensus partitions
          akka-consensus partitions --json

        Exit codes: 0 success; 75 no quorum: the output is the last state that one node knows.
        """;

    public const string WebConsole = """
        The console listens on loopback only, and prints its address with a token. Whoever has the token has the rights of this process.
        For JSON: curl -H "Authorization: Bearer TOKEN" "http://127.0.0.1:PORT/?format=json"

        Examples:
          akka-consensus console
          akka-consensus console --port 8080 --contact 10.0.0.7:4053

        Exit codes: 0 stopped by a signal; 1 the port is in use; 75 no node responded at the start.
        """;
}
