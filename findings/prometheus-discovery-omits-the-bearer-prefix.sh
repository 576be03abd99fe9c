#!/usr/bin/env bash
# This script tests which Authorization header Prometheus 2.42.0 sends for HTTP service discovery (http_sd_configs) when
# a token is configured with "authorization: credentials: ...".
#
# Expected: the token is sent as "Authorization: Bearer TOKEN", because the documented default of "type" is Bearer.
# Observed: http_sd_configs does not apply that default, so the header contains only a space and the token. Servers
# respond with 400 or 401, and no targets are discovered.
# Workaround: set "type: Bearer" next to the credentials.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
debian_packages 'prometheus=2.42.0*'

read -r port source < <(free_ports 2)
cat >source.py <<END
import http.server

class Source(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        with open("heard", "a") as heard:
            heard.write(self.path + ": Authorization: " + self.headers["Authorization"].strip() + "\n")
        self.send_error(503)

http.server.HTTPServer(("127.0.0.1", $source), Source).serve_forever()
END
python3 source.py >source.log 2>&1 &
PROCESSES+=($!)
cat >prometheus.yml <<END
scrape_configs:
  - job_name: nodes
    http_sd_configs:
      - url: http://127.0.0.1:$source/without-type
        refresh_interval: 1s
        authorization: {credentials: token}
      - url: http://127.0.0.1:$source/with-type
        refresh_interval: 1s
        authorization: {type: Bearer, credentials: token}
END
root/usr/bin/prometheus --config.file=prometheus.yml --storage.tsdb.path=data --web.listen-address="127.0.0.1:$port" \
  >prometheus.log 2>&1 &
PROCESSES+=($!)
has_heard_both() { [[ -e heard && $(sort -u heard | wc -l) == 2 ]]; }
eventually has_heard_both
expect "$(sort -u heard)" <<'END'
/with-type: Authorization: Bearer token
/without-type: Authorization: token
END
