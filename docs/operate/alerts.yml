# Prometheus rules for the conditions that etcd's standard rules don't cover; load both. docs/operate/alerts.md says what to do about each alert.
groups:
  - name: synod
    rules:
      - alert: SynodNotReady
        expr: synod_ready == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is not ready"
          description: "Send clients to other nodes, and read the reason in /health/ready. This alert alone does not require a restart."
          runbook_url: docs/operate/alerts.md#synodnotready

      - alert: SynodNotLive
        expr: synod_live == 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has a role that failed permanently, is fenced or has diverged"
          description: "Read the reason in /health/live, and fix the cause before you restart the node."
          runbook_url: docs/operate/alerts.md#synodnotlive

      - alert: SynodRoleFails
        expr: increase(synod_role_failures_total[10m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "the {{ $labels.role }} of {{ $labels.instance }} failed"
          description: "Read the error in the node's log. The role restarts automatically unless SynodNotLive fires too."
          runbook_url: docs/operate/alerts.md#synodrolefails

      - alert: SynodReplicasDiffer
        expr: synod_replicas_differing > 0
        labels: { severity: critical }
        annotations:
          summary: "the replica of {{ $labels.instance }} differs from other replicas"
          description: "Back up a healthy node, and then rebuild the faulty replica. Rebuild only one replica at a time."
          runbook_url: docs/operate/alerts.md#synodreplicasdiffer

      - alert: SynodSnapshotsFail
        expr: increase(synod_snapshots_failed_total[1h]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot take snapshots of its state"
          description: "Read the reason in the node's log. The usual cause is a full disk."
          runbook_url: docs/operate/alerts.md#synodsnapshotsfail

      - alert: SynodDataLost
        expr: synod_data_lost == 1
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has lost its data and doesn't vote"
          description: "The node repairs itself while the other members have a quorum, unless synod.auto-join is off. Its /health/ready says what prevents the repair and what to do."
          runbook_url: docs/operate/alerts.md#synoddatalost

      - alert: SynodDiskMissing
        expr: max by (job) (synod_members_without_disk) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "an acceptor is running without its original disk, which reduces fault tolerance"
          description: "The automatic repair has not finished, or synod.auto-join is off. Run synod health, which names the node and says what to do."
          runbook_url: docs/operate/alerts.md#synoddiskmissing

      - alert: SynodAcceptorSilent
        expr: synod_acceptor_silent_seconds > 10
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "the leader cannot reach the acceptor {{ $labels.acceptor }}"
          description: "Check the acceptor's process, machine and network. Do not stop any other node until the acceptor is back."
          runbook_url: docs/operate/alerts.md#synodacceptorsilent

      - alert: SynodReplicaBehind
        # etcd exposes the same metrics, so the joins select the Synod nodes of one job.
        expr: max by (job) (etcd_server_proposals_committed_total and on (job, instance) synod_live) - on (job) group_right () (etcd_server_proposals_applied_total and on (job, instance) synod_role_up{role="learner"}) > 1000
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "the replica of {{ $labels.instance }} is {{ $value | humanize }} slots behind"
          description: "Check the node's disk, CPU and network, and send clients to other nodes."
          runbook_url: docs/operate/alerts.md#synodreplicabehind

      - alert: SynodRefusesClients
        expr: sum without (reason) (rate(synod_client_refusals_total[2m])) > 0
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} keeps refusing clients at its limit {{ $labels.limit }}"
          description: "Run synod health, which says how to raise this limit. Refused requests have no effect and are safe to retry."
          runbook_url: docs/operate/alerts.md#synodrefusesclients

      - alert: SynodQuotaExceeded
        expr: synod_quota_exceeded == 1
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has used up its disk quota: the cluster refuses puts"
          description: "Delete keys and compact the history, or raise synod.storage.quota with a rolling restart. Reads and deletes still work."
          runbook_url: docs/operate/alerts.md#synodquotaexceeded

      - alert: SynodMaintenanceFails
        expr: synod_maintenance_failing == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "the maintenance task {{ $labels.task }} keeps failing on {{ $labels.instance }}"
          description: "Run synod health for the reason. Check the node's disk and its limit on open files."
          runbook_url: docs/operate/alerts.md#synodmaintenancefails

      - alert: SynodBackupFails
        expr: synod_backup_failing == 1
        labels: { severity: warning }
        annotations:
          summary: "the latest scheduled backup of {{ $labels.instance }} failed"
          description: "Read the reason in the node's log. The usual cause is a full or missing backup volume. Earlier backups are intact."
          runbook_url: docs/operate/alerts.md#synodbackupfails

      - alert: SynodBackupOverdue
        # The interval is NaN without scheduled backups, so the comparison is false.
        expr: time() - synod_backup_last_success_timestamp_seconds > 2 * synod_backup_interval_seconds
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has made no backup for two intervals"
          description: "Check that the node is ready and that its backup volume responds."
          runbook_url: docs/operate/alerts.md#synodbackupoverdue

      - alert: SynodCertificateExpires
        expr: synod_certificate_valid_seconds < 30 * 24 * 3600
        labels: { severity: warning }
        annotations:
          summary: "the certificate of {{ $labels.instance }} expires within 30 days"
          description: "Run scripts/certs --renew, and copy the certificate and key to the node. No restart is needed."
          runbook_url: docs/operate/alerts.md#synodcertificateexpires

      - alert: SynodSpaceLow
        expr: synod_space_low == 1 or synod_disk_free_bytes < 512 * 1024 * 1024
        labels: { severity: critical }
        annotations:
          summary: "the disk of {{ $labels.instance }} is nearly full"
          description: "Free space on the disk. Never delete individual files from a data directory."
          runbook_url: docs/operate/alerts.md#synodspacelow
