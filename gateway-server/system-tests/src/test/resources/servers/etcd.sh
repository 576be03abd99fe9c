# See StockServer.java for the functions and variables.
tls=$VOLUME/rollcall-tls scheme=http
if [[ -d $tls && ! ${ETCDCTL_CACERT:-} ]]; then
  export ETCDCTL_CACERT=$tls/ca.pem ETCDCTL_CERT=$tls/member.pem ETCDCTL_KEY=$tls/member.pem scheme=https
fi
ctl() { etcdctl --endpoints="$HOST:${PORT:-2379}" "$@"; }

write() { ctl put "$1" written; }
keep_writing() { for number in $(seq 20000); do write "$1-$number" && echo "acknowledged $1-$number" && sleep 0.3 || return; done; }
keys() { ctl get --prefix --keys-only ''; }

# The convention repeats the cluster ID, so the voters are part of the identity. They must also be the current machines.
identity() {
  local list
  ctl endpoint status --write-out=fields | grep ClusterID
  list=$(ctl member list)
  cut -d , -f 1,4,6 <<<"$list" | sort
  [[ $list == *"$scheme://$HOST:$((${PORT:-2379} + 1))"* ]]
}

replicate() { curl --http1.1 -fsS --noproxy '*' --cacert "$tls/ca.pem" ${1:+--cert "$1"} "https://$HOST:2380/members"; }
version() { ctl endpoint status | awk -F ', ' '{ print $3 }'; }
backup() { ctl snapshot save "$1"; }

# Follows etcd's own instructions for a cluster of one member.
restore_alone() {
  rm -r "$VOLUME/data"
  etcdctl snapshot restore "$1" --data-dir="$VOLUME/data" --name="node-$ID" \
    --initial-cluster="node-$ID=$scheme://$HOST:2380" --initial-advertise-peer-urls="$scheme://$HOST:2380"
}

members() { ctl member list | cut -d , -f 1,3; }
retire() { ctl member remove "$(ctl member list | grep -F "//$1:" | cut -d , -f 1)"; }

convention() {
  local cluster=old-$ID=http://$HOST:2380 state=existing peers=${OTHERS//,/:2379,}:2379
  if [[ ! -d $VOLUME/data/member ]]; then
    if [[ $ID == 1 ]] && ! etcdctl --endpoints="$peers" member list; then
      state=new
    else
      cluster=$(etcdctl --endpoints="$peers" member add "old-$ID" --peer-urls="http://$HOST:2380" |
        sed -n 's/^ETCD_INITIAL_CLUSTER="\(.*\)"/\1/p')
    fi
  fi
  exec etcd --name="old-$ID" --data-dir="$VOLUME/data" --initial-cluster="$cluster" --initial-cluster-state=$state \
    --{listen,advertise}-client-urls="http://$HOST:2379" --{listen,initial-advertise}-peer-urls="http://$HOST:2380"
}
