#!/usr/bin/env bash
# This script tests Election.observe() in the npm package etcd3 1.1.2, against etcd 3.4.23. It starts an observer while
# the election has no leader, and then lets several candidates campaign concurrently.
#
# Expected: the observer reports the elected candidate, as Election.leader() does.
# Observed: the observer takes the first batch of watch events, and reports the last candidate in that batch as the
# leader. Often that candidate has not been elected, but the observer does not correct this until the candidate resigns.
# Workaround: treat the "change" event as a hint, and call Election.leader().
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
npm_packages etcd3@1.1.2
debian_packages etcd-server=3.4.23-4+b4
start_etcd

cat >seen.js <<'END'
const {Etcd3} = require('etcd3');
const {once} = require('events');
const {setTimeout: sleep} = require('timers/promises');

async function seen(hosts) {
  const client = new Etcd3({hosts});
  let wrong = 0;
  for (let round = 0; round < 20; round++) {
    const election = client.election(`round ${round}`, 60);
    const observer = await election.observe();
    const elected = await Promise.race(['a', 'b', 'c', 'd', 'e'].map(async name => {
      await once(election.campaign(name), 'elected');
      return name;
    }));
    while (!observer.leader()) await sleep(10);
    await sleep(200);
    console.error(`elected ${elected}, leader() ${await election.leader()}, observer ${observer.leader()}`);
    if (observer.leader() !== elected) wrong++;
  }
  console.log(wrong ? 'the observer reports a candidate that is not the leader' : 'the observer reports the leader');
  process.exit();
}

seen(process.argv[2]);
END
expect "$(node seen.js "$ETCD")" <<'END'
the observer reports a candidate that is not the leader
END
