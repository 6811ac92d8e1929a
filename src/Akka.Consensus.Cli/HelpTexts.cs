namespace Akka.Consensus.Cli;

/// <summary>The text that <c>--help</c> shows below the options: examples, files, exit codes.</summary>
internal static class HelpTexts
{
    /// <param name="command">The command with its parents, such as <c>cluster show</c>; empty for the tool itself.</param>
    public static string For(string command) => command switch
    {
        "node" => Node,
        "up" => Up,
        "demo" => Demo,
        "demo transfer" => Transfer,
        "lock" => Lock,
        "cluster" or "cluster show" => Show,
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
        "console" => OperatorHelpTexts.WebConsole,
        "locks" => Locks,
        "sessions" => Sessions,
        "sessions end" => SessionsEnd,
        "log" or "history" => Log,
        "tail" => Tail,
        "release" => Release,
        "decide" => Decide,
        "transactions" => Transactions,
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
          akka-consensus demo                                          see it work, in half a minute
          akka-consensus up                                            run a local cluster of three nodes
          akka-consensus lock nightly-report -- ./make-report.sh       one of them at a time, on any machine
          akka-consensus locks nightly-report                          who has it, since when, and who waits
          akka-consensus status                                        how the group is, and whom the others wait for

        Exit codes:
          0 done   1 failed   64 wrong usage or configuration   73 lock not acquired in time
          74 lock lost while the command ran   75 cluster not reachable, or no quorum
          `lock` ends with the code of the command it ran.

        Commands that inspect the cluster wait 5 s for an answer, or as long as AKKA_CONSENSUS_TIMEOUT says, such as 30s.

        A cluster with TLS is reached with --certificate, --key and --authority, or AKKA_CONSENSUS_CERTIFICATE, AKKA_CONSENSUS_KEY and
        AKKA_CONSENSUS_AUTHORITY; AKKA_CONSENSUS_CERTIFICATE_PASSWORD if the file has one.
        With --check-name, or AKKA_CONSENSUS_CHECK_NAME=on, a node's certificate must be for the name by which it is reached.
        """;

    private const string Node = """
        Configuration, the first that sets a value wins:
          the options above; each --config FILE, the last one first (without any: DIR/node.conf, if it exists);
          the files in hocon/ beside this program; the local cluster of node-1, node-2 and node-3 on ports 4053 to 4055.
        A FILE may include others, and name environment variables: ${NAME}, or ${?NAME} if it may be unset.
        Nodes with --name found their group, add new nodes and replace lost folders without a command. With --join they found none.
        A node that listens beyond this machine needs mutual TLS: --certificate, --key and --authority, or akka.consensus.tls in a FILE; and
        AKKA_CONSENSUS_GROUP_KEY in the environment, or akka.consensus.group-key in a FILE: a text that all nodes have, and clients do not.
        akka.consensus.allow-plaintext = on allows it without. With TLS the seed-nodes begin with akka.ssl.tcp://.

        Examples:
          akka-consensus node --id node-2 --data akka-consensus-data/node-2      restart a node that `up` had started
          akka-consensus node --id node-4 --join                                 a new node beside those; then: members add node-4
          akka-consensus node --id a --config site.conf --config a.conf --data /var/lib/akka-consensus
          akka-consensus node --name $HOSTNAME --listen $HOSTNAME --peers a,b,c --http 8080      the same line on every machine

        Ctrl+C or SIGTERM stops the node. Exit codes: 0 stopped by a signal, 1 could not start or go on, 64 wrong configuration.
        """;

    private const string Up = """
        Each node keeps its files in DIR/<id>/: node.conf, node.pid, its journal and node.log. At 16 MiB, node.log replaces node.log.1. A
        cluster that is restarted on the same DIR continues where it stopped. A node that dies stays down until you start it with
        `akka-consensus node`.

        Examples:
          akka-consensus up
          akka-consensus up --nodes 5                    if DIR holds three nodes, two voters are added
          akka-consensus up --nodes 5 --base-port 6000 --data five-nodes

        Ctrl+C or SIGTERM stops all nodes. Exit codes: 0 stopped by a signal, 1 could not start or no node is left.
        """;

    private const string Demo = """
        Examples:
          akka-consensus demo
          akka-consensus demo --console                 contention, a deadlock and a killed leader, in a browser
          akka-consensus demo transfer                  a demo of transactions

        The workers take turns on a few locks. The holder of a lock appends to a file; after the run a judge that is independent of the
        cluster reads the files back. The leader is killed with SIGKILL at a third and at two thirds of the time, and started again.

        Exit codes: 0 every figure is right, 1 one is not.
        """;

    private const string Transfer = """
        Each node has a bank: a persistent actor with fifty accounts, in a journal of its own. Clerks order transfers from one bank to
        another; each is a transaction that a node coordinates. Nodes are killed with SIGKILL while they coordinate, and while they only
        take part, and started again. At the end the books of all banks are read and compared with what the clerks were told. Under 2pc a
        participant whose coordinator is down stays in doubt, and its accounts are blocked: the last line says for how long.

        Examples:
          akka-consensus demo transfer
          akka-consensus demo transfer --protocol 2pc --transfers 5000 --kills 10
          akka-consensus demo transfer --postgres "Host=127.0.0.1;Username=postgres;Password=...;Database=postgres"

        Exit codes: 0 every figure is right, 1 one is not.
        """;

    private const string Lock = """
        CMD finds its fencing token, one decimal number that is larger for every newer grant, in AKKA_CONSENSUS_TOKEN.
        If the lock is taken away while CMD runs, CMD and all that it started get SIGTERM, and SIGKILL 5 s later.
        If this process is killed, they get the same, but in any case before another can get the lock. If it is stopped, or cut off from
        the cluster, they get SIGTERM after two thirds of --ttl without an answer, or more of a long one, and SIGKILL in time as well.
        SIGINT, SIGTERM, SIGHUP, SIGQUIT, SIGUSR1, SIGUSR2 and SIGALRM are passed on to CMD. Durations: 500ms, 30s, 5m, 1h.

        Examples:
          akka-consensus lock backup -- pg_dump -f dump.sql shop
          akka-consensus lock counter --wait 5s -- sh -c 'echo "$AKKA_CONSENSUS_TOKEN" >> tokens'
          akka-consensus lock catalogue --shared -- ./read-catalogue.sh      beside others that say --shared
          akka-consensus lock licences --permits 5 -- ./simulate.sh          five at a time

        Exit codes: CMD's own; 64 wrong usage; 73 not acquired within --wait, or NAME is in use as something else;
          74 lost, or taken away, while CMD ran;
          75 cluster not reachable, or no quorum; 126 CMD cannot be executed; 127 CMD not found; 128+n ended by signal n.
        """;

    private const string Show = """
        A voter is up, joining (not yet in the Akka cluster), unreachable, or unhealthy: silent, not-admitted, not-voting, not-applying.

        Examples:
          akka-consensus cluster show
          akka-consensus cluster show --json --contact akka.tcp://consensus@10.0.0.7:4053

        Exit codes: 0; 64 wrong usage; 75 no node answered within 5 s.
        """;

    private const string Leader = """
        Examples:
          akka-consensus leader
          akka-consensus leader --json | jq -r .leader

        Exit codes: 0; 64 wrong usage; 75 no node answered within 5 s, or there is no leader.
        """;

    private const string Health = """
        A voter is healthy if it is admitted, its votes arrive at the leader, and it applies the log; a learner, if it has caught up. A
        read through the node must be confirmed by a quorum too. It has 5 s for that, so a change of leader alone does not make it
        unhealthy. With several contacts, all must be healthy. The answer says how many more failures the group tolerates.
        A node is unhealthy too if a state machine or a Paxos map has a problem on it, or if it cannot take snapshots. One that takes 80 %
        of its limit gets a warning, and the node is still healthy.

        Examples:
          akka-consensus health --contact akka.tcp://consensus@10.0.0.7:4053
          akka-consensus health                                              all nodes of a local cluster

        Exit codes: 0 healthy; 1 answers, and does not vote or does not apply the log, or has such a problem; 64 wrong usage;
          75 does not answer, or reaches no quorum.
        """;

    private const string Locks = """
        A client's name is host/process/random. FOR is how long it has held or waited, by the clock of the node that answered; - means
        longer than that node has run. Long lists are cut off, but the last line counts all entries.

        Examples:
          akka-consensus locks
          akka-consensus locks nightly-report                     who holds it, and who waits, in order
          akka-consensus locks nightly-report --json | jq -r '.locks[].holder'

        Exit codes: 0; 64 wrong usage; 75 no quorum answered within 5 s.
        """;

    private const string Sessions = """
        A process has one session for all its locks, from its first lock until it exits. The session of a dead process expires TTL after
        its last message. REQUESTS is the number of locks that it holds or awaits.

        Examples:
          akka-consensus sessions
          akka-consensus sessions --json | jq '.sessions[] | select(.requests > 10)'
          akka-consensus sessions end 1234                     take all its locks from an unreachable process

        Exit codes: 0; 64 wrong usage; 75 no quorum answered within 5 s.
        """;

    private const string SessionsEnd = """
        The sessions lose all locks that they hold or await. Their processes are told who ended them, and `akka-consensus lock` then ends
        its command. Until a process is told, it may keep working while the next waiter holds its lock: only a resource that checks tokens
        is safe from that. The process opens a new session for its next request. The history records the event as `ended`.

        Examples:
          akka-consensus sessions end 1234
          akka-consensus sessions end 1234 1290 --by on-call --json
          akka-consensus sessions end --client web-7/         all sessions of the processes of one host, without confirmation

        Exit codes: 0 all ended; 1 one of them was not open, or none has such a client; 64 wrong usage; 75 no quorum answered within 5 s.
        """;

    private const string Log = """
        Events: opened, closed, expired, ended (a session; by an operator); queued, granted, released, cancelled, lost (the session
        expired), revoked (taken away), deadlocked (refused), delay-ended. Every node remembers the last 65,536 since it was started, or
        fewer with long texts; TIME is when the answering node applied the event; - for what came before its start.

        Examples:
          akka-consensus log --last 20
          akka-consensus log --after 1200 --json
          akka-consensus history nightly-report

        Exit codes: 0; 64 wrong usage; 75 no quorum answered within 5 s.
        """;

    private const string Tail = """
        Prints new events; `log` shows earlier ones. It continues through leader changes and periods without a leader. If the answering
        node no longer has some events, standard error shows the missing range. Each line starts with the time of the event.

        Examples:
          akka-consensus tail
          akka-consensus tail --name nightly-report --json | jq -r .event

        Exit codes: 0 ended by a signal; 64 wrong usage; 75 no quorum answered within 5 s at the start.
        """;

    private const string Release = """
        The holder is told who released its lock, and `akka-consensus lock` then ends its command. Until the holder is told, it may keep
        working while the next waiter holds the lock: only a resource that checks tokens is safe from that. The history records the
        release.

        If the holder requested a delay after a loss, the lock is kept back, and the command says so. Run the command again to free it at
        once. `akka-consensus locks NAME` shows whether a lock is kept back.

        Examples:
          akka-consensus release nightly-report --force
          akka-consensus release nightly-report --force --token 1234 --by on-call      only if that one still holds it

        Exit codes: 0 taken away, or kept back no longer; 1 nobody held it, or not with that token; 64 wrong usage; 75 no quorum answered
        within 5 s.
        """;

    private const string Decide = """
        A register is written once: the first decided value is permanent, and all later or concurrent callers get that value. It needs a
        majority of the nodes, but no leader. NAME has up to 512 bytes, VALUE up to 16 KiB. Without VALUE the command only reads.

        Examples:
          akka-consensus decide site-of-2027 Bergen             prints what was decided, whoever said it
          akka-consensus decide site-of-2027                    reads it
          akka-consensus decide migration-42/owner "$HOSTNAME"

        Exit codes: 0; 1 nothing is decided (without VALUE); 64 wrong usage; 75 no majority answered within 5 s: it may still be decided.
        """;

    private const string MapKeys = """
        get, put, remove, list and watch work on maps with the strategy paxos. Values are shown as text, with control characters escaped.
        --json has their exact bytes, in Base64. A watch reports every change, or says that it has missed some: then list the keys again.

        Examples:
          akka-consensus map put settings shop/colour green
          akka-consensus map get settings shop/colour --json                 with its version
          akka-consensus map put settings shop/colour red --if-version 7     only if nobody has changed it; 0 if it must be absent
          akka-consensus map remove settings shop/colour
          akka-consensus map list settings shop/                             the keys that begin with shop/
          akka-consensus map watch settings shop/ --prefix --after 7         their changes after version 7, until Ctrl+C

        Exit codes: 0; 1 the key is absent or has another version, the map is full, or there is no such map; 64 wrong usage; 75 no answer:
        a write may have happened.
        """;

    private const string MapCopies = """
        With the strategies master-slave and backups one copy serves. When its node is lost, make sure that it is stopped, and promote the
        copy with the highest position. Writes that this copy lacks are listed as discarded when a node that has them returns.

        Examples:
          akka-consensus map copies stock
          akka-consensus map promote stock node-2
          akka-consensus map discarded stock --json             with the values, in Base64; also for multi-master

        Exit codes: 0; 1 no such map or copy, or not with this strategy; 64 wrong usage; 75 a node did not answer.
        """;

    private const string Transactions = """
        Each line shows what one coordinator or participant knows of a transaction. A participant's STATE is preparing, in doubt (it voted
        yes, and holds its resources until it learns the decision), pre-committed or finishing. A coordinator's is undecided, or committed
        or aborted but not yet known to all. FOR is the time in that state since the process started. If a participant stays in doubt,
        bring back the process that the last column names.

        Examples:
          akka-consensus transactions
          akka-consensus transactions --json | jq '.transactions[] | select(.state == "in doubt")'

        Exit codes: 0; 64 wrong usage; 75 no node answered within 5 s.
        """;

    private const string Bench = """
        Examples:
          akka-consensus bench locks --clients 64 --seconds 10
          akka-consensus bench capacity --locks 100000
          akka-consensus bench transactions --clients 16

        Exit codes: 0; 64 wrong usage; 75 cluster not reachable, or no quorum.
        """;

    private const string BenchLocks = """
        Examples:
          akka-consensus bench locks --clients 64 --seconds 10
          akka-consensus bench locks --clients 64 --hot --json     all want the same lock

        Exit codes: 0; 64 wrong usage; 75 cluster not reachable, or no quorum.
        """;

    private const string BenchCapacity = """
        Examples:
          akka-consensus bench capacity                            a million locks, held by a thousand sessions
          akka-consensus bench capacity --locks 100000 --sessions 100 --json

        It starts nodes of its own, and stops them. Exit codes: 0; 1 they could not start; 64 wrong usage.
        """;

    private const string BenchTransactions = """
        Examples:
          akka-consensus bench transactions                        one at a time: the latency of each protocol
          akka-consensus bench transactions --clients 16 --json

        It starts nodes of its own, and stops them. Exit codes: 0; 1 they could not start; 64 wrong usage.
        """;

    private const string Compare = """
        Measures on this machine what a slide says of backups, master/slave, multi-master, two-phase commit and Paxos (Ryan Barrett,
        "Transactions Across Datacenters", 2009), and prints both. Each strategy gets nodes of its own, with the same work and the same
        faults: the node that serves is cut off from the others, and joined again; later it loses its network, and is ended with SIGKILL.

        Examples:
          akka-consensus compare                                          all five, in less than five minutes
          akka-consensus compare --strategies backups,paxos --lose-disk   two of them; the killed node loses its folder, too
          akka-consensus compare --delay 30ms                             as if the copies were in different datacenters
          akka-consensus compare --report table.html                      also one page with charts

        Ctrl+C ends it, and prints what is measured by then. Exit codes: 0 every cell was measured, 1 one was not, 64 wrong usage.
        """;
}
