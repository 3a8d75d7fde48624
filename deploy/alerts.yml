# Alert rules for Prometheus. Each cluster is one job, whose name starts with "parley".
groups:
  - name: parley
    rules:
      - alert: ParleyNoLeader
        # Based on `up`, so that it also fires when no node responds.
        expr: >-
          count by (job) (up{job=~"parley.*"})
          unless on (job) (parley_leader_id > 0 and parley_quorum == 1)
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }} has no leader, so no one can send."
          description: >-
            Start or reconnect nodes until a majority runs.
            If the majority is gone for good, see `parley cluster recover --help`.

      - alert: ParleyNoFaultToSpare
        # Two voters are as bad as one of three down. A lone server is taken to be meant so.
        expr: >-
          max by (job) (
            sum without (member) (parley_member_healthy * parley_member_voter)
              == floor(sum without (member) (parley_member_voter) / 2) + 1
            and sum without (member) (parley_member_voter) > 1
            and parley_leader == 1
          )
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }} stops if one more node fails."
          description: >-
            Don't restart healthy nodes. Find the missing ones with `parley status`, and bring them
            back or use `parley cluster replace-server`. If there are only two voters, add a third.

      - alert: ParleyHistoryDiverged
        expr: parley_diverged == 1
        labels: { severity: critical }
        annotations:
          summary: >-
            {{ $labels.instance }} has stopped serving, because it differs from the cluster
            in entries {{ $labels.first }} to {{ $labels.last }}.
          description: >-
            The cluster has lost acknowledged writes, or that node's state is wrong. Don't delete
            its files. Run `parley cluster rejoin` there, and look for a restored snapshot or a bad disk.

      - alert: ParleyNodeDamaged
        expr: parley_problems > 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has damage that it can't repair yet."
          description: "`parley status` says what it is waiting for."

      - alert: ParleyDiskRepaired
        # Most repairs happen in a start, before the first scrape, where increase() misses them.
        expr: >-
          sum without (file) (parley_repairs_total) > 0
          unless sum without (file) (parley_repairs_total)
            == sum without (file) (parley_repairs_total offset 1h)
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has repaired damage to its files."
          description: Its log says which. The disk may be failing, so check it or replace it.

      - alert: ParleySettingsDiffer
        expr: max by (job, setting) (parley_setting_differs)
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The nodes of {{ $labels.job }} disagree on {{ $labels.setting }}."
          description: >-
            `parley status` shows each node's value.
            Give all of them the same configuration, and restart those that changed.

      - alert: ParleyNodeDown
        expr: up{job=~"parley.*"} == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} does not answer."
          description: >-
            Check the end of its log, then restart it.
            If it is running, check its certificate and `http.metrics_for`.

      - alert: ParleyNodeCutOff
        expr: >-
          (up == 1 unless parley_quorum == 1 unless on (job, instance) parley_diverged == 1)
          and on (job) parley_quorum == 1
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} runs but can't reach a majority."
          description: Read its log, and check the network and the certificates between the nodes.

      - alert: ParleyFrequentElections
        # A rolling restart of five nodes takes up to five elections.
        expr: max by (job) (increase(parley_leaders_seen_total[15m])) > 6
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }} keeps electing new leaders."
          description: >-
            Look for a busy processor, a slow disk or packet loss.
            If you can't fix that, set `timing.election_ms` on all nodes, well above 1 s plus six round trips.

      - alert: ParleyMemberLagging
        expr: >-
          max by (job, member) (
            parley_member_lag_entries > 1000
            and parley_member_healthy == 1
            and ignoring (member) parley_leader == 1
          )
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.member }} of {{ $labels.job }} is far behind the leader."
          description: >-
            Check its disk and its network.
            If it is fetching a snapshot, raise `compaction.copy_bytes_per_second`.

      - alert: ParleyDiskLow
        # Backups and new members need space for a snapshot.
        expr: parley_disk_free_bytes < ignoring (file) (parley_file_bytes{file="chat"} + 2^30)
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has only {{ $value | humanize1024 }}B of disk left."
          description: Free up space or enlarge the disk. Don't delete the node's own files.

      - alert: ParleyCertificateExpiring
        expr: parley_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The certificate chain of {{ $labels.instance }} expires within two weeks."
          description: >-
            The node's log says which certificate ends. For its own, run `parley certs node ID
            --replace` and copy the pair to it. For an authority, see docs/operating/secure.md.
            No restart is needed.

      - alert: ParleyHttpsCertificateExpiring
        expr: min by (job) (parley_https_certificate_expiry_timestamp_seconds) - time() < 10 * 86400
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The certificate that browsers get from {{ $labels.job }} expires within ten days."
          description: "`parley status` says why it has not been renewed."

      - alert: ParleyClockOff
        expr: abs(parley_clock_ahead_seconds) > 60
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The clock of {{ $labels.instance }} is off by {{ $value | humanizeDuration }}."
          description: Turn on time synchronisation there, e.g. with `timedatectl set-ntp true`.

      - alert: ParleyBackupFailing
        # The metric is absent from a node's restart to its next try. The last value bridges that.
        expr: max by (job) (last_over_time(parley_backup_failing[10m])) == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The backups of {{ $labels.job }} keep failing."
          description: "`parley status` says on which node, why, and what to do."

      - alert: ParleyBackupOld
        # Silent unless the configuration has a `backup` section. Until the first backup, each node
        # counts from its own start. A node that is cut off hears of no backups.
        expr: >-
          max by (job) (parley_backup_age_seconds and parley_quorum == 1)
          > 2 * max by (job) (parley_backup_interval_seconds)
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }} has had no backup for {{ $value | humanizeDuration }}."
          description: >-
            `parley status` says why. Check that `backup.to` is reachable, writable and not full.

      - alert: ParleyDependencyFailing
        expr: min by (job, kind, bot) (parley_dependency_up) == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }} can't use its {{ $labels.kind }} {{ $labels.bot }}."
          description: >-
            `parley status` shows the last error, what to do about it, and how much is waiting.
            The chat itself goes on.

      - alert: ParleyServerNotAdded
        expr: max by (job) (parley_non_members and parley_leader == 1) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }} has servers that are not members, and so protect nothing."
          description: "`parley status` names them, and shows the command that adds each."
