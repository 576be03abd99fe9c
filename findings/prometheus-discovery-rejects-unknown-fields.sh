#!/usr/bin/env bash
# This script tests how HTTP service discovery (http_sd_configs) in Prometheus 2.42.0 handles an unknown field in a
# target group. File-based discovery (file_sd_configs) reads target groups with the same structure, in JSON or YAML.
#
# Expected: if a target group has an unknown field, such as an "id" meant for other consumers, Prometheus ignores the
# field or rejects only that group.
# Observed: Prometheus rejects the whole response and keeps its previous targets. New targets in other groups are not
# discovered, and removed targets are still scraped. The problem is visible only in Prometheus's log and in the metric
# prometheus_sd_http_failures_total.
# Workaround: put additional data into "labels", under names that start with __meta_.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
debian_packages 'prometheus=2.42.0*'

read -r port source < <(free_ports 2)
mkdir served
python3 -m http.server --bind 127.0.0.1 --directory served "$source" >served.log 2>&1 &
PROCESSES+=($!)
cat >prometheus.yml <<END
scrape_configs:
  - job_name: nodes
    scrape_interval: 1h
    http_sd_configs:
      - url: http://127.0.0.1:$source/nodes.json
        refresh_interval: 1s
END

# serve <json>: makes the discovery endpoint respond with the given JSON text.
serve() { echo "$1" >new.json && mv new.json served/nodes.json; }

# targets: prints Prometheus's current targets.
targets() {
  curl -s "http://127.0.0.1:$port/api/v1/targets" |
    grep -o '"scrapeUrl":"[^"]*' | sed 's,.*//,,; s,/metrics,,' | sort | paste -sd ' '
}
has() { [[ $(targets) == "$1" ]]; }

serve '[{"targets": ["127.0.0.1:1"]}]'
root/usr/bin/prometheus --config.file=prometheus.yml --storage.tsdb.path=data --web.listen-address="127.0.0.1:$port" \
  >prometheus.log 2>&1 &
PROCESSES+=($!)
eventually has 127.0.0.1:1

serve '[{"targets": ["127.0.0.1:2"]}, {"targets": ["127.0.0.1:3"], "id": "node-3"}]'
eventually grep -q 'unknown field' prometheus.log
sleep 6 # Prometheus applies target changes every 5 s.
with=$(targets)
serve '[{"targets": ["127.0.0.1:2"]}, {"targets": ["127.0.0.1:3"], "labels": {"__meta_id": "node-3"}}]'
eventually has '127.0.0.1:2 127.0.0.1:3'
expect "one group with an id: $with
the id as a label: $(targets)" <<'END'
one group with an id: 127.0.0.1:1
the id as a label: 127.0.0.1:2 127.0.0.1:3
END
