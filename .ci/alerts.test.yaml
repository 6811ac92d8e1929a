# For `promtool test rules`: the alerts that must wake somebody do so, and a healthy group raises none.
rule_files: [../src/Akka.Consensus.Cli/chart/alerts.yaml]
tests:
  - interval: 1m
    input_series:
      - { series: 'akka_consensus_leader{job="j", group="default", node="a"}', values: 1x20 0x5 }
      - { series: 'akka_consensus_leader{job="j", group="default", node="b"}', values: 0x26 }
      - { series: 'akka_consensus_failures_tolerated{job="j", group="default", node="a"}', values: 1x5 0x14 }
      - { series: 'akka_consensus_foreign_members{job="j", group="default", node="a"}', values: 0x6 1x3 0x16 }
    promql_expr_test:
      - { expr: count(ALERTS), eval_time: 5m, exp_samples: [] }
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples: [{ labels: '{alertname="ConsensusHasSecondGroup"}', value: 1 }]
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 18m
        exp_samples: [{ labels: '{alertname="ConsensusBearsNoFailure"}', value: 1 }]
      - expr: count by (alertname) (ALERTS{alertstate="firing", severity="critical"})
        eval_time: 23m
        exp_samples: [{ labels: '{alertname="ConsensusHasNoLeader"}', value: 1 }]
  - name: a healthy group does not hide others in its job
    interval: 1m
    input_series:
      - { series: 'akka_consensus_leader{job="j", group="default", namespace="a", app_kubernetes_io_instance="x"}', values: 1x10 }
      - { series: 'akka_consensus_leader{job="j", group="default", namespace="a", app_kubernetes_io_instance="y"}', values: 0x10 }
      - { series: 'akka_consensus_leader{job="j", group="default", namespace="b", app_kubernetes_io_instance="x"}', values: 0x10 }
      - { series: 'akka_consensus_leader{job="j", group="default", namespace="c", app_kubernetes_io_instance="x"}', values: 1x3 stale }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 7m
        exp_samples:
          - { labels: '{alertname="ConsensusHasNoLeader"}', value: 2 }
          - { labels: '{alertname="ConsensusIsGone"}', value: 1 }
  - name: one burst of failed writes, before or after the first scrape
    interval: 1m
    input_series:
      - { series: 'akka_consensus_journal_write_failures_total{node="a"}', values: _x3 4x20 }
      - { series: 'akka_consensus_journal_write_failures_total{node="b"}', values: 0x2 4x20 }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: [{ labels: '{alertname="ConsensusJournalFails"}', value: 2 }]
      - { expr: count(ALERTS), eval_time: 15m, exp_samples: [] }
  - name: an outage of the database raises an alert, and one replica without it does not
    interval: 1m
    input_series:
      - { series: 'akka_consensus_database_silence_seconds{group="default", node="a"}', values: 0 30 90 0 }
      - { series: 'akka_consensus_database_silence_seconds{group="default", node="b"}', values: 0 1 20 0 }
    promql_expr_test:
      - { expr: count(ALERTS), eval_time: 1m, exp_samples: [] }
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: [{ labels: '{alertname="ConsensusCannotUseDatabase"}', value: 1 }]
  - name: a stuck transaction raises one alert until it ends
    interval: 1m
    input_series:
      - { series: 'akka_consensus_transaction_oldest_seconds{group="default", node="a"}', values: 0 30 90 0 }
      - { series: 'akka_consensus_transaction_oldest_seconds{group="default", node="b"}', values: 0 20 80 0 }
    promql_expr_test:
      - { expr: count(ALERTS), eval_time: 1m, exp_samples: [] }
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: [{ labels: '{alertname="ConsensusTransactionIsStuck"}', value: 1 }]
      - { expr: count(ALERTS), eval_time: 3m, exp_samples: [] }
  - name: lasting refusals of transactions raise one alert, and a short peak none
    interval: 1m
    input_series:
      - { series: 'akka_consensus_transactions_overloaded_total{group="default", instance="a"}', values: 0 50x9 50+60x10 }
      - { series: 'akka_consensus_transactions_overloaded_total{group="default", instance="b"}', values: 0x10 0+60x10 }
    promql_expr_test:
      - { expr: 'count(ALERTS{alertstate="firing"})', eval_time: 7m, exp_samples: [] }
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 19m
        exp_samples: [{ labels: '{alertname="ConsensusTransactionsAreRefused"}', value: 1 }]
  - name: a singleton that stays stopped raises one alert until it runs again, and one that moves soon none
    interval: 1m
    input_series:
      - { series: 'akka_consensus_singleton_stopped{group="default", singleton="/user/counter", instance="a"}', values: 0 1x5 0 }
      - { series: 'akka_consensus_singleton_stopped{group="default", singleton="/user/billing", instance="a"}', values: 0 1 stale }
      - { series: 'akka_consensus_singleton_stopped{group="default", singleton="/user/billing", instance="b"}', values: _x2 0x5 }
    promql_expr_test:
      - { expr: 'count(ALERTS{alertstate="firing"})', eval_time: 1m, exp_samples: [] }
      - expr: count by (alertname, singleton) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: [{ labels: '{alertname="ConsensusSingletonHasStopped", singleton="/user/counter"}', value: 1 }]
      - { expr: count(ALERTS), eval_time: 7m, exp_samples: [] }
