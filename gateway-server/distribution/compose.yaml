# Runs a gateway with Docker Compose. See "With Docker Compose" in docs/guides/production.md.
# "docker compose down" keeps the keys and the data, unless you add --volumes.
name: rollcall

x-installation: &installation
  image: localhost/rollcall:${ROLLCALL_TAG:?set it in the file .env to the version of the image}
  pull_policy: never
  read_only: true
  # The gateway loads native libraries from /tmp, which Docker would mount with noexec.
  tmpfs: /tmp:exec,mode=1777
  volumes:
    # The gateway's first start must be able to write to /etc/rollcall/expect-store, which init creates.
    - config:/etc/rollcall
    - data:/var/lib/rollcall

services:
  # Creates the keys and the configuration, and changes nothing if they exist.
  init:
    <<: *installation
    network_mode: none
    command:
      - init
      - --dns-name=${ROLLCALL_DNS_NAME:?set it in the file .env to the name at which nodes reach this host}
      - --dir=/etc/rollcall
      - --data-dir=/var/lib/rollcall

  gateway:
    <<: *installation
    # The gateway's limits and its audit log need each node's own IP address, which a published port can hide.
    network_mode: host
    depends_on:
      init:
        condition: service_completed_successfully
    restart: unless-stopped
    stop_grace_period: 30s
    environment:
      JAVA_OPTS: -Xmx2g

volumes:
  config:
  data:
