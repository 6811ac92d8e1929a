namespace Akka.Consensus.Cli;

/// <summary>The text that <c>--help</c> shows below the options: examples, files, exit codes.</summary>
internal static class HelpTexts
{
    /// <param name="command">The command with its parents, such as <c>cluster show</c>; empty for the tool itself.</param>
    public static string For(string command) => command switch
    {
        "node" => Node,
        "up" => Up,
        "witness" => WitnessCommand.Help,
        "demo" => Demo,
        "demo transfer" => Transfer,
        "lock" => Lock,
        "cluster" or "cluster show" => Show,
        "cluster members" or "cluster actors" or "cluster leave" or "cluster down" => OperatorHelpTexts.AkkaCluster,
        "leader" => Leader,
        "leader transfer" => OperatorHelpTexts.Transfer,
        "node drain" => OperatorHelpTexts.Drain,
        "members" or "members add" or "members promote" or "members remove" or "members replace" => OperatorHelpTexts.Members,
        "backup" or "backup verify" => OperatorHelpTexts.Backup,
        "restore" => OperatorHelpTexts.Restore,
        "recover" => OperatorHelpTexts.Recover,
        "state-machines" or "state-machines skip" or "state-machines retire" or "state-machines repair" => OperatorHelpTexts.StateMachines,
        "health" => Health,
        "status" or "blockers" or "top" => OperatorHelpTexts.Contention,
        "partitions" => OperatorHelpTexts.Partitions,
        "schedules" or "schedules run" => SchedulesCommand.Help,
        "console" => OperatorHelpTexts.WebConsole,
        "locks" => Locks,
        "sessions" => Sessions,
        "sessions end" => SessionsEnd,
        "log" or "history" => Log,
        "tail" => Tail,
        "release" => Release,
        "decide" => Decide,
        "transactions" => Transactions,
        "transactions resolve" => OperatorHelpTexts.ResolveTransaction,
        "bench" => Bench,
        "bench locks" => BenchLocks,
        "bench capacity" => BenchCapacity,
        "bench transactions" => BenchTransactions,
        "map" or "map get" or "map put" or "map remove" or "map list" or "map watch" => MapKeys,
        "map copies" or "map promote" or "map discarded" => MapCopies,
        "compare" => Compare,
        _ => Root,
    };

    private const string Root = """
        Examples:
          akka-consensus demo                                          run a demo of half a minute
          akka-consensus up                                            run a local cluster of three nodes
          akka-consensus lock nightly-report -- ./make-report.sh       run a script on one host at a time
          akka-consensus locks nightly-report                          show the holder and the waiters of a lock
          akka-consensus status                                        show the group's health

        Exit codes:
          0 success   1 failure   64 invalid usage or configuration   73 lock not acquired in time
          74 lock lost while the command ran   75 cluster unreachable, or no quorum
          `lock` exits with the code of the command that it ran.

        Commands that inspect the cluster wait 5 s for a response. AKKA_CONSENSUS_TIMEOUT sets another time, such as 30s.

        For a group in a database, put its connection string into AKKA_CONSENSUS_DATABASE, or name a file in --database-file. Set
        AKKA_CONSENSUS_DATABASE_KIND for mysql or sqlserver, and AKKA_CONSENSUS_TABLE_PREFIX if the tables have a prefix.

        For a cluster with certificates, give --certificate, --key and --authority, or set AKKA_CONSENSUS_CERTIFICATE, AKKA_CONSENSUS_KEY
        and AKKA_CONSENSUS_AUTHORITY. Set AKKA_CONSENSUS_CERTIFICATE_PASSWORD if the file has a password.
        With --check-name, or AKKA_CONSENSUS_CHECK_NAME=on, a node's certificate must match the name by which it is reached.
        """;

    private const string Node = """
        Settings are taken from the first of these sources that has them:
          the options above; each --config FILE, the last one first (without any, DIR/node.conf if it exists);
          the files in hocon/ beside this program; the defaults for node-1, node-2 and node-3 on the ports 4053 to 4055.
        A FILE may include other files, and refer to environment variables as ${NAME}, or as ${?NAME} if the variable may be unset.
        Nodes with --name add new nodes and replace lost disks automatically. Only the --bootstrap-nodes create a group, unless they --join.
        A node that listens beyond this host needs mutual TLS (--certificate, --key and --authority, or akka.consensus.tls in a FILE), a
        group key (AKKA_CONSENSUS_GROUP_KEY) and an operator secret (AKKA_CONSENSUS_OPERATOR_SECRET), the same on all nodes. Clients have
        no group key. akka.consensus.allow-plaintext = on lifts these requirements. With TLS, seed nodes begin with akka.ssl.tcp://.

        Examples:
          akka-consensus node --name a --listen 0.0.0.0 --advertise a --peers a,b,c --bootstrap-nodes a,b,c --data /var/lib/akka-consensus
          akka-consensus node --id node-2 --data akka-consensus-data/node-2      restart a node that `up` has started
          akka-consensus node --id node-4 --join                                 start a further node; then run `members add node-4`
          akka-consensus node --id a --config site.conf --config a.conf --data /var/lib/akka-consensus

        With --stop-timeout, a voter keeps running after a signal until the others form a quorum without it. Several voters take turns.
        Ctrl+C or SIGTERM stops the node. Exit codes: 0 stopped by a signal; 1 failed to start or to continue; 64 invalid configuration.
        """;

    private const string Up = """
        Each node keeps its files in DIR/<id>/: node.conf, node.pid, its journal and node.log. At 16 MiB, node.log replaces node.log.1. A
        cluster that is restarted on the same DIR continues where it stopped. A node that crashes stays down until you start it with
        `akka-consensus node`.

        Examples:
          akka-consensus up
          akka-consensus up --nodes 5                    if DIR holds three nodes, two voters are added
          akka-consensus up --nodes 5 --base-port 6000 --data five-nodes

        Ctrl+C or SIGTERM stops all nodes. Exit codes: 0 stopped by a signal, 1 failed to start, or all nodes have exited.
        """;

    private const string Demo = """
        Examples:
          akka-consensus demo
          akka-consensus demo --console                 contention, a deadlock and a killed leader, in a browser
          akka-consensus demo transfer                  a demo of transactions

        The workers take turns on a few locks. The holder of a lock appends to a file. After the run, a checker that is independent of
        the cluster reads the files. The leader is killed with SIGKILL at a third and at two thirds of the time, and restarted.

        Exit codes: 0 all checks passed; 1 a check failed.
        """;

    private const string Transfer = """
        Each node has a bank: a persistent actor with fifty accounts, in a journal of its own. Clients request transfers between the
        banks. Each transfer is a transaction that a node coordinates. Nodes are killed with SIGKILL while they coordinate or
        participate, and are restarted. At the end, the accounts are compared with the outcomes that the clients received. With 2pc, a
        participant whose coordinator is down stays in doubt, and its accounts are blocked. The last line shows for how long.

        Examples:
          akka-consensus demo transfer
          akka-consensus demo transfer --protocol 2pc --transfers 5000 --kills 10
          akka-consensus demo transfer --postgres "Host=127.0.0.1;Username=postgres;Password=...;Database=postgres"

        Exit codes: 0 all checks passed; 1 a check failed.
        """;

    private const string Lock = """
        CMD finds its fencing token, one decimal number that is larger for every newer grant, in AKKA_CONSENSUS_TOKEN.
        If the lock is force-released while CMD runs, CMD and its descendants get SIGTERM, and SIGKILL 5 s later.
        If this process is killed, they get the same signals. If it is suspended or cannot reach the cluster, they get SIGTERM after two
        thirds of --ttl, or later if --ttl is long. In both cases, SIGKILL arrives before another process can acquire the lock.
        SIGINT, SIGTERM, SIGHUP, SIGQUIT, SIGUSR1, SIGUSR2 and SIGALRM are passed on to CMD. Durations: 500ms, 30s, 5m, 1h.
        CMD inherits ignored signals, so under nohup it ignores SIGHUP too.
        If CMD exits by itself, its descendants keep running. If a signal terminates CMD, they get SIGTERM, and SIGKILL 5 s later, before
        the lock is released. After exit code 137, they get SIGKILL immediately.
        CMD runs under a second process, lock-guard. If only that process is killed, CMD and its descendants are terminated too.

        Examples:
          akka-consensus lock backup -- pg_dump -f dump.sql shop
          akka-consensus lock counter --wait 5s -- sh -c 'echo "$AKKA_CONSENSUS_TOKEN" >> tokens'
          akka-consensus lock catalogue --shared -- ./read-catalogue.sh      together with other shared holders
          akka-consensus lock licences --permits 5 -- ./simulate.sh          five at a time

        Exit codes: CMD's own; 64 invalid usage; 73 not acquired within --wait, or NAME is in use as another kind of lock;
          74 lost or force-released while CMD ran;
          75 cluster unreachable, or no quorum; 126 CMD cannot be executed; 127 CMD not found; 128+n terminated by signal n.
        """;

    private const string Show = """
        A voter is up, joining (not yet in the Akka cluster), unreachable, or unhealthy: silent, not-admitted, not-voting, not-applying.

        Examples:
          akka-consensus cluster show
          akka-consensus cluster show --json --contact akka.tcp://consensus@10.0.0.7:4053

        Exit codes: 0 success; 64 invalid usage; 75 no node responded within 5 s.
        """;

    private const string Leader = """
        Examples:
          akka-consensus leader
          akka-consensus leader --json | jq -r .leader

        Exit codes: 0 success; 64 invalid usage; 75 no node responded within 5 s, or there is no leader.
        """;

    private const string Health = """
        A voter is healthy if it is admitted, its votes arrive at the leader, and it applies the log. A learner is healthy if it has
        caught up. A quorum must also confirm a read through the node within 5 s, so a change of leader alone does not fail the check.
        With several contacts, all must be healthy. The output shows how many more failures the group can tolerate.
        A node is also unhealthy if a state machine or a Paxos map has a problem on it, if it cannot take snapshots, or if it has found a
        second group among its peers. A state machine at 80 % of its size limit causes only a warning.

        Examples:
          akka-consensus health --contact akka.tcp://consensus@10.0.0.7:4053
          akka-consensus health                                              all nodes of a local cluster

        Exit codes: 0 healthy; 1 the node responds, but is unhealthy; 64 invalid usage;
          75 the node does not respond, is catching up, or has no quorum.
        """;

    private const string Locks = """
        A client's name is host/process/random. FOR is how long it has held or waited, by the clock of the responding node. If it
        began before that node started, > marks a lower bound. The holders and waiters of one lock may be truncated, but all are counted.

        The library's own locks are listed only with --all, or with a prefix that begins with "akka.".

        Examples:
          akka-consensus locks
          akka-consensus locks --prefix orders/
          akka-consensus locks nightly-report                     show its holders, and its waiters in order
          akka-consensus locks nightly-report --json | jq -r '.locks[].holder'

        Exit codes: 0 success; 64 invalid usage; 75 no quorum responded within 5 s.
        """;

    private const string Sessions = """
        A process has one session for all its locks, from its first lock until it exits. The session of a crashed process expires TTL after
        its last message. REQUESTS is the number of locks that it holds or awaits.

        Examples:
          akka-consensus sessions
          akka-consensus sessions --json | jq '.sessions[] | select(.requests > 10)'
          akka-consensus sessions end 1234                     force-release all locks of an unreachable process

        Exit codes: 0 success; 64 invalid usage; 75 no quorum responded within 5 s.
        """;

    private const string SessionsEnd = """
        The sessions lose all locks that they hold or await. Their processes are notified, and `akka-consensus lock` then terminates
        its command. Until a process is notified, it may keep working while the next waiter holds its lock. Only a resource that checks
        fencing tokens is safe from that. The process opens a new session for its next request. The history records the event as `ended`.
        Use this command for an unreachable client with a long time to live, or for one that exhausts the limits of the group. Of the 16,384
        possible sessions, 64 are reserved for operators. Without an operator secret, every client may run this command.

        Examples:
          akka-consensus sessions end 1234
          akka-consensus sessions end 1234 1290 --by on-call --json
          akka-consensus sessions end --client web-7/         all sessions of the processes of one host, without confirmation

        Exit codes: 0 success; 1 a session was not open, or no session matches --client; 64 invalid usage;
          75 no quorum responded within 5 s.
        """;

    private const string Log = """
        The events of sessions are opened, closed, expired and ended (by an operator). The events of locks are queued, granted, released,
        cancelled, lost (the session expired), revoked (force-released), deadlocked (refused) and delay-ended. Every node keeps up to
        65,536 events. TIME is when the responding node applied the event, or a dash for an event from before the node's start.

        Examples:
          akka-consensus log --last 20
          akka-consensus log --after 1200 --json
          akka-consensus history nightly-report

        Exit codes: 0 success; 64 invalid usage; 75 no quorum responded within 5 s.
        """;

    private const string Tail = """
        Prints new events; `log` shows earlier ones. It continues through leader changes and periods without a leader. If the answering
        node no longer has some events, standard error shows the missing range. Each line starts with the time of the event.

        Examples:
          akka-consensus tail
          akka-consensus tail --name nightly-report --json | jq -r .event

        Exit codes: 0 stopped by a signal; 64 invalid usage; 75 no quorum responded within 5 s at the start.
        """;

    private const string Release = """
        The holder is notified who released its lock, and `akka-consensus lock` then terminates its command. Until the holder is notified,
        it may keep working while the next waiter holds the lock. Only a resource that checks fencing tokens is safe from that. The history
        records the release.
        Without --token, all holders lose the lock. The LockOwner of each also stops waiting for other locks. Without an operator secret,
        every client may run this command.

        If the holder requested a lock delay, the delay takes effect, and the command reports that. Only --end-delay ends it
        early. `akka-consensus locks NAME` shows a lock with a delay in effect as `kept-back`.

        Examples:
          akka-consensus release nightly-report --force
          akka-consensus release nightly-report --force --token 1234 --by on-call      only if that one still holds it
          akka-consensus release nightly-report --force --end-delay                    when the former holder has stopped working

        Exit codes: 0 force-released, or the delay was ended; 1 there is no such holder or delay; 64 invalid usage;
          75 no quorum responded within 5 s.
        """;

    private const string Decide = """
        A register is written once: the first decided value is permanent, and all later or concurrent callers get that value. It needs a
        majority of the nodes, but no leader. NAME has up to 512 bytes, VALUE up to 16 KiB. Without VALUE the command only reads.
        A file or a pipe gets exactly the bytes of the value, without a final line break.

        Examples:
          akka-consensus decide site-of-2027 Bergen             propose a value, and print the decided one
          akka-consensus decide site-of-2027                    only read the value
          akka-consensus decide migration-42/owner "$HOSTNAME"

        Exit codes: 0 success; 1 no value is decided (without VALUE); 64 invalid usage; 75 no majority responded within 5 s.
        After 75, the value may still be decided.
        """;

    private const string MapKeys = """
        get, put, remove, list and watch work on maps with the strategy paxos. A value has up to 16 KiB. get writes exactly its bytes to a
        file or a pipe. A terminal, list and watch show text with its control characters replaced, and --json has the bytes in Base64.
        A watch reports every change, or that it has missed some. Then list the keys again.
        The first write creates a map. Until then, it is empty.

        Examples:
          akka-consensus map put settings shop/colour green
          akka-consensus map get settings shop/colour --json                 with its version
          akka-consensus map put settings shop/colour red --if-version 7     only if nobody has changed it; 0 if it must be absent
          akka-consensus map put settings shop/logo - < logo.svg             the bytes of a file
          akka-consensus map get settings shop/logo > logo.svg
          akka-consensus map remove settings shop/colour
          akka-consensus map list settings shop/                             the keys that begin with shop/
          akka-consensus map watch settings shop/ --prefix --after 7         their changes after version 7, until Ctrl+C

        Exit codes: 0 success; 1 the key is absent or has another version, the map is full, or there are too many maps;
          64 invalid usage; 75 no response. After 75, a write may have taken effect.
        """;

    private const string MapCopies = """
        With the strategies master-slave and backups one copy serves. When its node is lost, make sure that it is stopped, and promote the
        copy with the highest position. Writes that this copy lacks are listed as discarded when a node that has them returns.
        If the promoted copy missed the previous promotion, there are two masters, and either may win. To prevent that, delete maps.db on
        the node that was promoted first, before you restart that node.
        At each start, a master waits for all other copies. If one stays down, promote the master again to end that wait.

        Examples:
          akka-consensus map copies stock
          akka-consensus map promote stock node-2
          akka-consensus map discarded stock --json             with the values, in Base64; also for multi-master

        Exit codes: 0 success; 1 no such map or copy, or not with this strategy; 64 invalid usage; 75 a node did not respond.
        """;

    private const string Transactions = """
        Each line is one transaction, with the CAUSE of its wait. Root blockers come first: others wait for them, and they wait for no
        other transaction. BLOCKS is the number of transactions behind one. AT is the process of the participant that the cause names.
        An attempt of ExecuteAsync has the id of its request, followed by a dot and 16 hexadecimal digits.
        Only the first 100 characters of a request's id or of a key are shown. A participant's report is up to 1 s old. A process lists at
        most its 500 oldest transactions. The lines after the count name the processes that have more, or that did not respond.

        With --details, each line shows what one coordinator or participant knows. A participant's STATE is preparing, in doubt (it voted
        yes, and holds its resources until it learns the decision), pre-committed or finishing. A coordinator's is undecided, or committed
        or aborted but not yet known to all. --json prints both lists, as summaries and transactions.
          summaries      one for each transaction: id, request, protocol, state, seconds, cause, at, blockedBy, blocks, rootBlocker
          transactions   the lines of --details: id, protocol, process, place, state, seconds, awaited
          count          the number of those lines
          answered       the processes that responded
          notes          the lines after the count

        Examples:
          akka-consensus transactions
          akka-consensus transactions --details | grep order-17
          akka-consensus transactions --json | jq '.summaries[] | select(.rootBlocker)'
          akka-consensus transactions --json | jq '.transactions[] | select(.state == "in doubt")'

        Exit codes: 0 success; 64 invalid usage; 75 no node responded within 5 s.
        """;

    private const string Bench = """
        Examples:
          akka-consensus bench locks --clients 64 --seconds 10
          akka-consensus bench capacity --locks 100000
          akka-consensus bench transactions --clients 16

        Exit codes: 0 success; 64 invalid usage; 75 cluster unreachable, or no quorum.
        """;

    private const string BenchLocks = """
        Examples:
          akka-consensus bench locks --clients 64 --seconds 10
          akka-consensus bench locks --clients 64 --hot --json     all clients use the same lock

        Exit codes: 0 success; 64 invalid usage; 75 cluster unreachable, or no quorum.
        """;

    private const string BenchCapacity = """
        Examples:
          akka-consensus bench capacity                            a million locks, held by a thousand sessions
          akka-consensus bench capacity --locks 100000 --sessions 100 --json

        The command starts and stops its own nodes. Exit codes: 0 success; 1 the nodes failed to start; 64 invalid usage.
        """;

    private const string BenchTransactions = """
        Examples:
          akka-consensus bench transactions                        one at a time: the latency of each protocol
          akka-consensus bench transactions --clients 16 --json

        The command starts and stops its own nodes. Exit codes: 0 success; 1 the nodes failed to start; 64 invalid usage.
        """;

    private const string Compare = """
        Measures backups, master/slave, multi-master, two-phase commit and Paxos on this host, and prints the results beside the table from
        Ryan Barrett's talk "Transactions Across Datacenters" (2009). Each strategy gets its own nodes, the same work and the same faults.
        The serving node is partitioned from the others and reconnected. Later it loses its network and is killed with SIGKILL.

        Examples:
          akka-consensus compare                                          all five, in less than five minutes
          akka-consensus compare --strategies backups,paxos --lose-disk   two of them; the killed node loses its folder, too
          akka-consensus compare --delay 30ms                             as if the copies were in different datacenters
          akka-consensus compare --report table.html                      also as an HTML page

        Ctrl+C stops the run and prints the results so far. Exit codes: 0 every cell was measured; 1 a cell is missing; 64 invalid usage.
        """;
}
