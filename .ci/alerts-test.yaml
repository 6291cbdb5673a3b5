# Tests of the shipped alerts: promtool test rules .ci/alerts-test.yaml
# A series has a value for each interval. "5+2x3" means 5 7 9 11, and "5x3" means 5 5 5 5.
rule_files: [../docs/grafana/locks-alerts.yaml]
evaluation_interval: 15s
tests:
  - name: a healthy service with a leader
    interval: 1m
    input_series:
      - series: holdfast_lock_acquire_seconds_count{job="shop",instance="a",group="order",outcome="unavailable"}
        values: 0x70
      - series: holdfast_lock_acquire_seconds_count{job="shop",instance="a",group="order",outcome="granted"}
        values: 0+9x70
      - series: holdfast_lock_renewals_total{job="shop",instance="a",group="order",result="failed"}
        values: 0x70
      - series: holdfast_lock_renewals_total{job="shop",instance="a",group="order",result="renewed"}
        values: 0+9x70
      - series: holdfast_lock_held_seconds_max{job="shop",instance="a",group="election"}
        values: 0+60x70
      - series: holdfast_lock_hold_seconds_count{job="shop",instance="a",group="election",end="released"}
        values: 1x70
      - series: holdfast_lock_hold_seconds_count{job="shop",instance="a",group="order",end="released"}
        values: 0+9x70
      - series: holdfast_lock_held_seconds_max{job="shop",instance="a",group="order"}
        values: 2x70
      - series: holdfast_lock_lost_total{job="shop",instance="a",group="order",reason="expired"}
        values: 0x70
      - series: holdfast_quorum_nodes{job="shop",instance="a",node="x",state="voting"}
        values: 1x70
      - series: holdfast_quorum_nodes{job="shop",instance="a",node="y",state="voting"}
        values: 1x70
      - series: holdfast_quorum_nodes{job="shop",instance="a",node="z",state="voting"}
        values: 1x70
      - series: holdfast_job_runs_total{job="shop",instance="a",name="invoices",result="succeeded"}
        values: 1+1x70
      - series: holdfast_job_runs_total{job="shop",instance="a",name="invoices",result="failed"}
        values: 0x70
    promql_expr_test:
      - expr: &everFired count_over_time(ALERTS{alertstate="firing"}[1d])
        eval_time: 70m
        exp_samples: []

  - name: one failure in a busy service
    interval: 15s
    input_series:
      - series: holdfast_lock_acquire_seconds_count{job="shop",instance="a",group="order",outcome="unavailable"}
        values: 0x20 1x40
      - series: holdfast_lock_acquire_seconds_count{job="shop",instance="a",group="order",outcome="granted"}
        values: 0+9x61
      - series: holdfast_lock_renewals_total{job="shop",instance="a",group="order",result="failed"}
        values: 0x20 1x40
      - series: holdfast_lock_renewals_total{job="shop",instance="a",group="order",result="renewed"}
        values: 0+9x61
    promql_expr_test:
      - expr: *everFired
        eval_time: 15m
        exp_samples: []

  - name: a stall of half a minute, and no call afterwards
    interval: 15s
    input_series:
      - series: holdfast_lock_acquire_seconds_count{job="shop",instance="a",group="order",outcome="unavailable"}
        values: 0x20 1 2 3x40
      - series: holdfast_lock_acquire_seconds_count{job="shop",instance="a",group="order",outcome="granted"}
        values: 0+9x20 180x42
      - series: holdfast_lock_renewals_total{job="shop",instance="a",group="order",result="failed"}
        values: 0x20 1 2 3x40
      - series: holdfast_lock_renewals_total{job="shop",instance="a",group="order",result="renewed"}
        values: 0+9x20 180x42
      - series: holdfast_lock_held_seconds_max{job="shop",instance="a",group="order"}
        values: 0x20 15 30 0x40
      - series: holdfast_lock_lost_total{job="shop",instance="a",group="order",reason="expired"}
        values: 0x63
      - series: holdfast_quorum_nodes{job="shop",instance="a",node="x",state="voting"}
        values: 1x20 0 0 1x40
      - series: holdfast_quorum_nodes{job="shop",instance="a",node="y",state="voting"}
        values: 1x20 0 0 1x40
      - series: holdfast_quorum_nodes{job="shop",instance="a",node="z",state="voting"}
        values: 1x20 0 0 1x40
    promql_expr_test:
      - expr: *everFired
        eval_time: 15m
        exp_samples: []

  - name: an outage of two minutes in a busy service
    interval: 15s
    input_series:
      - series: holdfast_lock_acquire_seconds_count{job="shop",instance="a",group="order",outcome="unavailable"}
        values: 0x19 0+9x8 72x40
      - series: holdfast_lock_acquire_seconds_count{job="shop",instance="a",group="order",outcome="granted"}
        values: 0+9x19 180x8 189+9x40
      - series: holdfast_lock_renewals_total{job="shop",instance="a",group="order",result="failed"}
        values: 0x19 0+9x8 72x40
      - series: holdfast_lock_renewals_total{job="shop",instance="a",group="order",result="renewed"}
        values: 0+9x19 180x8 189+9x40
    promql_expr_test:
      - expr: *everFired
        eval_time: 15m
        exp_samples: []

  - name: an outage from minute 5 to 15 in a busy service
    interval: 15s
    input_series:
      - series: holdfast_lock_acquire_seconds_count{job="shop",instance="a",group="order",outcome="unavailable"}
        values: 0x19 0+9x40 360x20
      - series: holdfast_lock_acquire_seconds_count{job="shop",instance="a",group="order",outcome="granted"}
        values: 0+9x19 180x40 189+9x20
      - series: holdfast_lock_renewals_total{job="shop",instance="a",group="order",result="failed"}
        values: 0x19 0+9x40 360x20
      - series: holdfast_lock_renewals_total{job="shop",instance="a",group="order",result="renewed"}
        values: 0+9x19 180x40 189+9x20
    promql_expr_test:
      - expr: &firingForThreeMinutes count by (alertname) (count_over_time(ALERTS{alertstate="firing"}[2m59s]) == 12)
        eval_time: 13m
        exp_samples: &bothFailures [{labels: '{alertname="LocksUnavailable"}', value: 1}, {labels: '{alertname="LockRenewalsFail"}', value: 1}]
      - expr: &firing count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples: *bothFailures
      - expr: *firing
        eval_time: 17m
        exp_samples: []

  - name: one call a minute, which fails from minute 3 to 10
    interval: 15s
    input_series:
      - series: holdfast_lock_acquire_seconds_count{job="shop",instance="a",group="order",outcome="unavailable"}
        values: 0x11 1x3 2x3 3x3 4x3 5x3 6x3 7x3 8x3 8x7
      - series: holdfast_lock_acquire_seconds_count{job="shop",instance="a",group="order",outcome="granted"}
        values: 1x3 2x3 3x35 4x3 5x3
      - series: holdfast_lock_renewals_total{job="shop",instance="a",group="order",result="failed"}
        values: 0x11 1x3 2x3 3x3 4x3 5x3 6x3 7x3 8x3 8x7
      - series: holdfast_lock_renewals_total{job="shop",instance="a",group="order",result="renewed"}
        values: 1x3 2x3 3x35 4x3 5x3
    promql_expr_test:
      - expr: *firingForThreeMinutes
        eval_time: 11m
        exp_samples: *bothFailures
      - expr: *firing
        eval_time: 10m45s
        exp_samples: *bothFailures
      - expr: *firing
        eval_time: 12m
        exp_samples: []

  - name: the same with one scrape a minute
    interval: 1m
    input_series:
      - series: holdfast_lock_acquire_seconds_count{job="shop",instance="a",group="order",outcome="unavailable"}
        values: 0 0 0+1x8 8 8
      - series: holdfast_lock_acquire_seconds_count{job="shop",instance="a",group="order",outcome="granted"}
        values: 1 2 3x8 4 5
      - series: holdfast_lock_renewals_total{job="shop",instance="a",group="order",result="failed"}
        values: 0 0 0+1x8 8 8
      - series: holdfast_lock_renewals_total{job="shop",instance="a",group="order",result="renewed"}
        values: 1 2 3x8 4 5
    promql_expr_test:
      - expr: *firingForThreeMinutes
        eval_time: 11m
        exp_samples: *bothFailures
      - expr: *firing
        eval_time: 12m
        exp_samples: []

  - name: the same while another instance works
    interval: 15s
    input_series:
      - series: holdfast_lock_acquire_seconds_count{job="shop",instance="a",group="order",outcome="unavailable"}
        values: 0x11 1x3 2x3 3x3 4x3 5x3 6x3 7x3 8x3
      - series: holdfast_lock_acquire_seconds_count{job="shop",instance="a",group="order",outcome="granted"}
        values: 3x43
      - series: holdfast_lock_renewals_total{job="shop",instance="a",group="order",result="failed"}
        values: 0x11 1x3 2x3 3x3 4x3 5x3 6x3 7x3 8x3
      - series: holdfast_lock_renewals_total{job="shop",instance="a",group="order",result="renewed"}
        values: 3x43
      - series: holdfast_lock_acquire_seconds_count{job="shop",instance="b",group="order",outcome="unavailable"}
        values: 0x43
      - series: holdfast_lock_acquire_seconds_count{job="shop",instance="b",group="order",outcome="granted"}
        values: 0+9x43
      - series: holdfast_lock_renewals_total{job="shop",instance="b",group="order",result="failed"}
        values: 0x43
      - series: holdfast_lock_renewals_total{job="shop",instance="b",group="order",result="renewed"}
        values: 0+9x43
    promql_expr_test:
      - expr: *firingForThreeMinutes
        eval_time: 11m
        exp_samples: *bothFailures

  - name: one call a minute, which fails once
    interval: 1m
    input_series:
      - series: holdfast_lock_acquire_seconds_count{job="shop",instance="a",group="order",outcome="unavailable"}
        values: 0x4 1x9
      - series: holdfast_lock_acquire_seconds_count{job="shop",instance="a",group="order",outcome="granted"}
        values: 0+1x4 4+1x9
      - series: holdfast_lock_renewals_total{job="shop",instance="a",group="order",result="failed"}
        values: 0x4 1x9
      - series: holdfast_lock_renewals_total{job="shop",instance="a",group="order",result="renewed"}
        values: 0+1x4 4+1x9
    promql_expr_test:
      - expr: *everFired
        eval_time: 14m
        exp_samples: []

  - name: one of three masters of a cluster is down
    interval: 15s
    input_series:
      - series: holdfast_lock_acquire_seconds_count{job="shop",instance="a",group="order",outcome="unavailable"}
        values: 0+3x40
      - series: holdfast_lock_acquire_seconds_count{job="shop",instance="a",group="order",outcome="granted"}
        values: 0+6x40
      - series: holdfast_lock_renewals_total{job="shop",instance="a",group="order",result="failed"}
        values: 0+3x40
      - series: holdfast_lock_renewals_total{job="shop",instance="a",group="order",result="renewed"}
        values: 0+6x40
    promql_expr_test:
      - expr: *firingForThreeMinutes
        eval_time: 9m
        exp_samples: *bothFailures

  - name: the same with twelve calls a minute, so that some scrapes see no new failure
    interval: 15s
    input_series:
      - series: holdfast_lock_acquire_seconds_count{job="shop",instance="a",group="order",outcome="unavailable"}
        values: &fourAMinute 0x3 4x3 8x3 12x3 16x3 20x3 24x3 28x3 32x3 36x3 40x3 44x3 48x3 52x3 56x3 60x3 64x3 68x3 72x3 76x3 80x3
      - series: holdfast_lock_acquire_seconds_count{job="shop",instance="a",group="order",outcome="granted"}
        values: 0+2x83
      - series: holdfast_lock_renewals_total{job="shop",instance="a",group="order",result="failed"}
        values: *fourAMinute
      - series: holdfast_lock_renewals_total{job="shop",instance="a",group="order",result="renewed"}
        values: 0+2x83
    promql_expr_test:
      # Both fire from minute 6 on, without a gap.
      - expr: count by (alertname) (count_over_time(ALERTS{alertstate="firing"}[13m59s]) == 56)
        eval_time: 20m
        exp_samples: *bothFailures

  - name: a lost lease
    interval: 1m
    input_series:
      - series: holdfast_lock_lost_total{job="shop",instance="a",group="order",reason="expired"}
        values: 0x4 1x15
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples: [{labels: '{alertname="LockLeaseLost"}', value: 1}]
      - expr: *firing
        eval_time: 15m
        exp_samples: []

  - name: a holder that hangs for 65 minutes
    interval: 1m
    input_series:
      - series: holdfast_lock_held_seconds_max{job="shop",instance="a",group="default"}
        values: 0+60x65 0
    promql_expr_test:
      - expr: *everFired
        eval_time: 60m
        exp_samples: []
      - expr: *firing
        eval_time: 61m
        exp_samples: [{labels: '{alertname="LockHeldVeryLong"}', value: 1}]
      - expr: *firing
        eval_time: 66m
        exp_samples: []

  - name: a rolling restart of a quorum
    interval: 1m
    input_series:
      - series: holdfast_quorum_nodes{job="shop",instance="a",node="x",state="voting"}
        values: 1 0 1x10
      - series: holdfast_quorum_nodes{job="shop",instance="a",node="y",state="voting"}
        values: 1 1 0 1x9
      - series: holdfast_quorum_nodes{job="shop",instance="a",node="z",state="voting"}
        values: 1 1 1 0 1x8
    promql_expr_test:
      - expr: *everFired
        eval_time: 12m
        exp_samples: []

  - name: one of three masters of a quorum is down for ten minutes
    interval: 1m
    input_series:
      - series: holdfast_quorum_nodes{job="shop",instance="a",node="x",state="voting"}
        values: 0x9 1
      - series: holdfast_quorum_nodes{job="shop",instance="a",node="y",state="voting"}
        values: 1x10
      - series: holdfast_quorum_nodes{job="shop",instance="a",node="z",state="voting"}
        values: 1x10
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples: [{labels: '{alertname="LockQuorumAtItsLimit"}', value: 1}]
      - expr: *firing
        eval_time: 10m
        exp_samples: []

  - name: the alert of docs/leaders.md, with a leader, with only followers, and without a candidate
    interval: 1m
    input_series:
      - series: holdfast_election_leader{job="shop",instance="a",name="poller"}
        values: 1 0 stale
      - series: holdfast_election_leader{job="shop",instance="b",name="poller"}
        values: 0 0 stale
    promql_expr_test:
      - expr: &noLeader count(max(holdfast_election_leader{name="poller"}) == 0 or absent(holdfast_election_leader{name="poller"}))
        eval_time: 0m
        exp_samples: []
      - expr: *noLeader
        eval_time: 1m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: *noLeader
        eval_time: 2m
        exp_samples: [{labels: '{}', value: 1}]

  - name: a leader whose work fails at once on two instances, from minute 5 to 25
    interval: 1m
    input_series:
      - series: holdfast_lock_hold_seconds_count{job="shop",instance="a",group="election",end="released"}
        values: &eachSecond 0x4 0+60x20 1200x10
      - series: holdfast_lock_hold_seconds_count{job="shop",instance="b",group="election",end="released"}
        values: *eachSecond
    promql_expr_test:
      - expr: *firing
        eval_time: 16m
        exp_samples: &termsKeepEnding [{labels: '{alertname="LeaderTermsKeepEnding"}', value: 1}]
      - expr: *firing
        eval_time: 31m
        exp_samples: []

  - name: a leader whose work fails after a minute, on three instances in turn
    interval: 1m
    input_series:
      - series: holdfast_lock_hold_seconds_count{job="shop",instance="a",group="election",end="released"}
        values: 0 1x2 2x2 3x2 4x2 5x2 6x2 7x2
      - series: holdfast_lock_hold_seconds_count{job="shop",instance="b",group="election",end="released"}
        values: 0x1 1x2 2x2 3x2 4x2 5x2 6x2 7x2
      - series: holdfast_lock_hold_seconds_count{job="shop",instance="c",group="election",end="released"}
        values: 0x2 1x2 2x2 3x2 4x2 5x2 6x2 7x2
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples: *termsKeepEnding

  - name: a deployment that ends the terms of fifty elections twice
    interval: 1m
    input_series:
      - series: holdfast_lock_hold_seconds_count{job="shop",instance="a",group="election",end="released"}
        values: 0x4 50 stale
      - series: holdfast_lock_hold_seconds_count{job="shop",instance="b",group="election",end="released"}
        values: 0x7 50 stale
    promql_expr_test:
      - expr: *everFired
        eval_time: 30m
        exp_samples: []

  - name: a leader that steps down every five minutes
    interval: 1m
    input_series:
      - series: holdfast_lock_hold_seconds_count{job="shop",instance="a",group="election",end="released"}
        values: 0x4 1x4 2x4 3x4 4x4 5x4 6x4
    promql_expr_test:
      - expr: *everFired
        eval_time: 34m
        exp_samples: []

  - name: a new job that fails in minute 90, and a deployment ten minutes later
    interval: 1m
    input_series:
      - series: holdfast_job_runs_total{job="shop",instance="a",name="invoices",result="failed"}
        values: 0x89 1x9 stale
      - series: holdfast_job_runs_total{job="shop",instance="b",name="invoices",result="failed"}
        values: _x100 0x60
    promql_expr_test:
      - expr: *everFired
        eval_time: 89m
        exp_samples: []
      - expr: *firing
        eval_time: 140m
        exp_samples: &runFailed [{labels: '{alertname="JobRunFailed"}', value: 1}]
      - expr: *firing
        eval_time: 155m
        exp_samples: []

  - name: a run that loses its lease before the first scrape
    interval: 1m
    input_series:
      - series: holdfast_job_runs_total{job="shop",instance="a",name="invoices",result="lease_lost"}
        values: 1x70
    promql_expr_test:
      - expr: *firing
        eval_time: 50m
        exp_samples: *runFailed
      - expr: *firing
        eval_time: 65m
        exp_samples: []

  - name: an old failure of a job, and a gap in the scrapes
    interval: 1m
    input_series:
      - series: holdfast_job_runs_total{job="shop",instance="a",name="invoices",result="failed"}
        values: 0 1x70 _x20 1x70
    promql_expr_test:
      - expr: *firing
        eval_time: 145m
        exp_samples: []
