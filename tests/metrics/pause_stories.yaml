# As alert_stories.yaml, for the alert whose scenarios last for days. It evaluates the rules less often, to save time.
rule_files: [democracy.rules.yaml]
evaluation_interval: 5m
tests:
  - name: a job is paused from 1h to 27h. One member is cut off at 20h, and one reports 0 for a series that has ended
    interval: 5m
    input_series:
      - series: 'democracy_job_paused{democracy_cluster="shop", democracy_job="report", instance="a"}'
        values: "0x11 1x311 0x24"
      - series: 'democracy_job_paused{democracy_cluster="shop", democracy_job="report", instance="b"}'
        values: "0x11 1x227 stale"
      - series: 'democracy_job_paused{democracy_cluster="shop", democracy_job="report", instance="c"}'
        values: "0x11 1x20 0x315"
      - series: 'democracy_job_paused{democracy_cluster="shop", democracy_job="mail", instance="a"}'
        values: "0x348"
    alert_rule_test:
      - { eval_time: 24h55m, alertname: DemocracyJobPaused }
      - eval_time: 25h5m
        alertname: DemocracyJobPaused
        exp_alerts: &report-is-paused
          - exp_labels: { severity: info, democracy_cluster: shop, democracy_job: report }
            exp_annotations: { summary: "shop: the job report has been paused for over a day" }
      - { eval_time: 26h55m, alertname: DemocracyJobPaused, exp_alerts: *report-is-paused }
      - { eval_time: 27h, alertname: DemocracyJobPaused }
      - { eval_time: 28h, alertname: DemocracyJobPaused }

  - name: deploys replace the only replica during a pause, once with a 0 in between, and once with a gap of three hours
    interval: 5m
    input_series:
      - series: 'democracy_job_paused{democracy_cluster="shop", democracy_job="report", instance="a"}'
        values: "1x59 0 stale"
      - series: 'democracy_job_paused{democracy_cluster="shop", democracy_job="report", instance="b"}'
        values: "_x61 1x59 stale"
      - series: 'democracy_job_paused{democracy_cluster="shop", democracy_job="report", instance="c"}'
        values: "_x157 1x142 stale"
      - series: 'democracy_job_paused{democracy_cluster="shop", democracy_job="report", instance="d"}'
        values: "_x301 1x118"
    alert_rule_test:
      - { eval_time: 23h55m, alertname: DemocracyJobPaused }
      - { eval_time: 24h5m, alertname: DemocracyJobPaused, exp_alerts: *report-is-paused }
      # Nobody reports at this moment.
      - { eval_time: 25h, alertname: DemocracyJobPaused, exp_alerts: *report-is-paused }
      # A day after the gap.
      - { eval_time: 34h30m, alertname: DemocracyJobPaused, exp_alerts: *report-is-paused }

  - name: a resume of half an hour restarts the day
    interval: 5m
    input_series:
      - series: 'democracy_job_paused{democracy_cluster="shop", democracy_job="report", instance="a"}'
        values: "1x119 0x5 1x300"
    alert_rule_test:
      - { eval_time: 25h, alertname: DemocracyJobPaused }
      - { eval_time: 34h25m, alertname: DemocracyJobPaused }
      - { eval_time: 34h35m, alertname: DemocracyJobPaused, exp_alerts: *report-is-paused }

  - name: a paused schedule is deleted from the code
    interval: 5m
    input_series:
      - series: 'democracy_job_paused{democracy_cluster="shop", democracy_job="report", instance="a"}'
        values: "1x299 stale"
    alert_rule_test:
      - { eval_time: 24h55m, alertname: DemocracyJobPaused, exp_alerts: *report-is-paused }
      - { eval_time: 25h15m, alertname: DemocracyJobPaused }
