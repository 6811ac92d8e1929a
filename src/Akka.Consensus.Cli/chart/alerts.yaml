# Prometheus rules for the metrics of `node --http`, and of an application that exports the meter Akka.Consensus through OpenTelemetry.
# Several groups can share a job and the name "default", so the rules also tell them apart by namespace and release.
groups:
  - name: akka-consensus
    rules:
      - alert: ConsensusHasNoLeader
        expr: max by (namespace, job, app_kubernetes_io_instance, group) (akka_consensus_leader) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The group {{ $labels.group }} has no leader, and grants no lock.
          description: Start a majority of its voters. If their volumes are lost, see `akka-consensus recover --help`.
      - alert: ConsensusIsGone
        expr: >-
          max by (namespace, job, app_kubernetes_io_instance, group) (max_over_time(akka_consensus_leader[1h]))
          unless max by (namespace, job, app_kubernetes_io_instance, group) (akka_consensus_leader)
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: All nodes of the group {{ $labels.group }} have stopped reporting metrics.
          description: Start the nodes, or repair the scraping. This alert ends after an hour, even if they are still missing.
      - alert: ConsensusHasSecondGroup
        expr: max by (namespace, job, app_kubernetes_io_instance, group) (akka_consensus_foreign_members) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: Nodes of {{ $labels.group }} form two separate groups, whose locks do not exclude each other.
          description: "`akka-consensus status` names the nodes. Stop those of the wrong group, and empty their volumes."
      - alert: ConsensusCannotUseDatabase
        expr: min by (namespace, job, app_kubernetes_io_instance, group) (akka_consensus_database_silence_seconds) >= 10
        labels: { severity: critical }
        annotations:
          summary: No replica of {{ $labels.group }} can use the database, so no lock is granted.
          description: Repair the database, and leave the replicas running. Held locks last for about 90 s.
      - alert: ConsensusBearsNoFailure
        expr: min by (namespace, job, app_kubernetes_io_instance, group) (akka_consensus_failures_tolerated) == 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The group {{ $labels.group }} loses its quorum if one more voter fails.
          description: "`akka-consensus members` shows which voter is unhealthy."
      - alert: ConsensusChangesLeaderOften
        expr: max by (namespace, job, app_kubernetes_io_instance, group) (increase(akka_consensus_leader_changes_total[15m])) > 10
        labels: { severity: warning }
        annotations:
          summary: The group {{ $labels.group }} has had more than ten leaders in 15 minutes.
          description: Look for slow disks, pauses and lost packets, or raise akka.consensus.election-timeout.
      - alert: ConsensusJournalFails
        # The second part finds failures from before the first scrape.
        expr: >-
          increase(akka_consensus_journal_write_failures_total[5m]) > 0
          or (akka_consensus_journal_write_failures_total > 0
          unless last_over_time(akka_consensus_journal_write_failures_total[1h] offset 5m))
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.node }} cannot write its journal, and does not vote."
          description: Its log names the cause. Usually the disk is full.
      - alert: ConsensusJournalIsSlow
        expr: >-
          histogram_quantile(0.99, sum by (namespace, job, app_kubernetes_io_instance, group, node, le)
          (rate(akka_consensus_journal_write_duration_seconds_bucket[5m]))) > 0.25
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The disk of {{ $labels.node }} takes more than 250 ms for one write in a hundred.
          description: A leader whose disk hangs for akka.consensus.election-timeout is replaced. Give the node a faster disk.
      - alert: ConsensusIsOverloaded
        expr: rate(akka_consensus_requests_refused_total[5m]) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.node }} refuses requests, because clients ask for more than the group can do."
      - alert: ConsensusStateMachineHasProblem
        expr: akka_consensus_state_machine_problem == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The state machine {{ $labels.state_machine }} has a problem on {{ $labels.node }}.
          description: "`akka-consensus state-machines` says what to do."
      - alert: ConsensusStateMachineIsNearlyFull
        expr: akka_consensus_state_machine_size_bytes / (akka_consensus_state_machine_limit_bytes > 0) > 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The state machine {{ $labels.state_machine }} takes more than 80 % of its limit.
      - alert: ConsensusSingletonHasStopped
        expr: akka_consensus_singleton_stopped == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: The singleton {{ $labels.singleton }} has stopped on {{ $labels.instance }}, and Akka does not start it again.
          description: Unless that was intended, restart the process, and wrap the singleton in a BackoffSupervisor.
      - alert: ConsensusTransactionIsStuck
        expr: max by (namespace, job, app_kubernetes_io_instance, group) (akka_consensus_transaction_oldest_seconds) > 60
        labels: { severity: warning }
        annotations:
          summary: A transaction of the group {{ $labels.group }} has been unfinished for more than a minute.
          description: "`akka-consensus transactions` shows what it waits for."
      - alert: ConsensusTransactionsAreRefused
        expr: sum by (namespace, job, app_kubernetes_io_instance, group) (rate(akka_consensus_transactions_overloaded_total[2m])) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Transactions of the group {{ $labels.group }} are refused, because they cannot finish within their timeouts.
          description: The application's log names the limit, or the participant that is too busy.
      - alert: ConsensusCertificateExpires
        expr: akka_consensus_certificate_remaining_seconds < 14 * 24 * 3600
        labels: { severity: warning }
        annotations:
          summary: The certificate of {{ $labels.node }} expires within 14 days.
          description: Replace its files. The node loads them without a restart.
