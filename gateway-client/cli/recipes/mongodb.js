// The part of the MongoDB recipe that runs in mongosh. The script "mongodb" loads this file, and calls one of the
// functions in its last section. A thrown error fails that call, which is repeated later.

const env = process.env;

/** Exits with the status 78, after which the service stays stopped until an operator starts it. */
function refuse(reason) {
  print(reason);
  quit(78);
}

// --- Deciding. These functions need no server. "hello" is the local server's reply to that command.

function ownHost() {
  const host = env.ROLLCALL_HOST.includes(":") ? `[${env.ROLLCALL_HOST}]` : env.ROLLCALL_HOST;
  return `${host}:${env.ROLLCALL_PORT}`;
}

/** A member's address can change, so a tag with the node ID identifies it. */
function isOwn(member) {
  return member.tags?.rollcall === env.ROLLCALL_NODE_ID;
}

function asOwn(member) {
  return {...member, host: ownHost(), tags: {...member.tags, rollcall: env.ROLLCALL_NODE_ID}};
}

function refuseAddressOf(member) {
  refuse(`another member already has the address ${member.host}. Mount its volume, or correct --address. ` +
    "If that member is gone permanently, remove it with rs.remove.");
}

function requireOwnSet(setId) {
  const expected = env.ROLLCALL_SERVER_CLUSTER;
  if (expected && setId.toString() !== expected) throw new Error("the server belongs to the cluster " + setId);
}

/**
 * Returns the member list with this node at its current address, or null if the list needs no change. A new member gets
 * the given settings, such as its priority.
 */
function planMembers(members, hello, settings) {
  const isJoining = env.ROLLCALL_ROLE === "join";
  const atAddress = members.find(it => it.host === (hello.me ?? ownHost()));
  // A member of an adopted replica set has no tag yet. Recognize it by the address that its server reports in hello.me.
  const isAdopting = !isJoining && hello.me && !atAddress?.tags.rollcall;
  const own = members.find(isOwn) ?? (isAdopting ? atAddress : undefined);
  if (atAddress && atAddress !== own) refuseAddressOf(atAddress);
  if (!own) {
    if (!isJoining) refuse("this member was removed from the replica set. To add it again, use `rollcall volume rejoin`.");
    return [...members, asOwn({...settings, _id: Math.max(...members.map(it => it._id)) + 1})];
  }
  return own.host === ownHost() && isOwn(own) ? null : members.map(it => it === own ? asOwn(it) : it);
}

// --- Probing. These functions change nothing.

function openAdmin(hosts, option) {
  const options = [option, "serverSelectionTimeoutMS=3000"];
  if (env.CLUSTER_CA) {
    options.push("tls=true", "authMechanism=MONGODB-X509", "tlsCAFile=" + encodeURIComponent(env.CLUSTER_CA),
      "tlsCertificateKeyFile=" + encodeURIComponent(env.MEMBER_PEM));
  }
  if (env.MONGODB_URI_OPTIONS) options.push(env.MONGODB_URI_OPTIONS);
  return new Mongo(`mongodb://${hosts}/?${options.join("&")}`).getDB("admin");
}

/** Returns a connection to the primary, and the replica set's configuration. */
function openPrimary(hosts) {
  const primary = openAdmin(hosts, "replicaSet=" + env.MONGODB_REPLICA_SET);
  if (env.MONGODB_USER) primary.auth(env.MONGODB_USER, env.MONGODB_PASSWORD);
  const set = primary.runCommand({replSetGetConfig: 1}).config;
  requireOwnSet(set.settings.replicaSetId);
  return {primary, set};
}

function openStandalone() {
  return new Mongo("mongodb://" + encodeURIComponent(env.SOCKET)).getDB("local");
}

/** Prints the replica set's ID, and returns the reply to hello. Unlike replSetGetConfig, hello needs no account. */
function probe(local) {
  const hello = local.runCommand({hello: 1, $replData: 1});
  const setId = hello.$replData?.replicaSetId;
  if (setId && /[^0]/.test(setId.toString())) {
    print("cluster-id " + setId);
    requireOwnSet(setId);
  }
  return hello;
}

function reportState(hello) {
  if (hello.isWritablePrimary) print("leader " + parseInt(hello.electionId.toString().slice(8), 16));
  else if (!hello.secondary || !hello.primary) throw new Error("the member is not a secondary with a primary");
}

function requireCommitted(primary) {
  const reply = primary.runCommand({replSetGetConfig: 1, commitmentStatus: true});
  if (!reply.commitmentStatus) throw new Error("a majority has not committed the member list yet");
}

/**
 * Throws until this member has a vote, because until then it does not help the replica set survive the loss of another
 * member. replSetGetConfig hides a pending vote, so this function reads the stored configuration.
 */
function requireVote(primary) {
  const stored = primary.getSiblingDB("local").system.replset.findOne();
  if (stored.members.find(isOwn).newlyAdded) throw new Error("the member has no vote until it has copied the data");
  requireCommitted(primary);
}

// --- Changing the membership

/**
 * A node that has lost its data is removed from the replica set and added again. This file keeps its priority and tags
 * in between.
 */
const settingsFile = env.ROLLCALL_DATA + "/../rollcall-mongodb-member";

/** If two nodes change the configuration at once, MongoDB refuses the outdated version, and that node retries. */
function setMembers(primary, set, members) {
  primary.runCommand({replSetReconfig: {...set, members, version: set.version + 1}, maxTimeMS: 10000});
}

function initiate(local) {
  const command = {replSetInitiate: {_id: env.MONGODB_REPLICA_SET, members: [asOwn({_id: 0})]}};
  try {
    local.runCommand(command);
  } catch (error) {
    // MongoDB needs no account while it has no users, but restored data can have them.
    if (error.codeName !== "Unauthorized" || !env.MONGODB_USER) throw error;
    local.auth(env.MONGODB_USER, env.MONGODB_PASSWORD);
    local.runCommand(command);
  }
}

function addOrUpdateMember(hello) {
  const {primary, set} = openPrimary(hello.primary ?? (env.ROLLCALL_PEERS || ownHost()));
  const settings = fs.existsSync(settingsFile) ? EJSON.parse(fs.readFileSync(settingsFile, "utf8")) : {};
  const members = planMembers(set.members, hello, settings);
  if (members) setMembers(primary, set, members);
  if (env.ROLLCALL_ROLE === "join") {
    requireVote(primary);
    fs.rmSync(settingsFile, {force: true});
  }
}

// --- The functions that the script calls

function check() {
  const local = openAdmin(`${env.CHECK_HOST}:${env.ROLLCALL_PORT}`, "directConnection=true");
  const hello = probe(local);
  if (["bootstrap", "force"].includes(env.ROLLCALL_ROLE) && !hello.setName) {
    initiate(local);
  } else if (env.ROLLCALL_ROLE === "join" || hello.me !== ownHost() || !isOwn(hello)) {
    addOrUpdateMember(hello);
  }
  reportState(hello);
}

/**
 * Removes the member that this node was before it lost its data. The empty server would otherwise inherit that member's
 * vote, and could help to elect a primary that lacks committed writes.
 */
function removeEarlierMember() {
  const {primary, set} = openPrimary(env.ROLLCALL_PEERS);
  const other = set.members.find(it => it.host === ownHost() && !isOwn(it));
  if (other) refuseAddressOf(other);
  const earlier = set.members.find(isOwn);
  if (earlier) {
    fs.writeFileSync(settingsFile, EJSON.stringify(earlier), {flush: true});
    setMembers(primary, set, set.members.filter(it => it !== earlier));
  }
  requireCommitted(primary);
}

/**
 * Makes this node the only member. Unlike a forced reconfiguration, this changes the replica set's ID, so that MongoDB
 * refuses all earlier members.
 */
function formNewSet() {
  const stored = openStandalone().system.replset;
  const set = stored.findOne();
  if (!set) return; // The data is from a standalone server, so the check creates the replica set.
  if (set._id !== env.MONGODB_REPLICA_SET) refuse("the data is from another replica set; set MONGODB_REPLICA_SET=" + set._id);
  set.members = [asOwn({_id: 0})];
  set.settings.replicaSetId = ObjectId(env.ROLLCALL_CLUSTER.replaceAll("-", "").slice(0, 24));
  set.settings.getLastErrorModes = {}; // They name tags of the earlier members.
  set.version++;
  stored.replaceOne({_id: set._id}, set);
}

/** Prints the last entry of the oplog as TERM.SECONDS.COUNTER, which is the order in which an election compares them. */
function printPosition() {
  const local = openStandalone();
  const [last] = local.oplog.rs.find().sort({$natural: -1}).limit(1).toArray();
  const isPartialCopy = local.replset.minvalid.findOne()?.doingInitialSync;
  print(last && !isPartialCopy ? `${last.t ?? 0}.${last.ts.t}.${last.ts.i}` : "-1");
}
