# See StockServer.java for the functions and variables.
tls=$VOLUME/rollcall-tls as_member=
[[ ! -d $tls ]] || as_member="&tls=true&authMechanism=MONGODB-X509&authSource=%24external&tlsCAFile=$tls/ca.pem&tlsCertificateKeyFile=$tls/member.pem"
at() { HOME=$VOLUME mongosh --quiet "mongodb://$1&serverSelectionTimeoutMS=3000$as_member" --eval "disableTelemetry(); $2"; }

# These two serve the clients that MongoFunctions.java cannot replace: those in a machine's network or with other options.
write() { at "$HOST:${PORT:-27017}/test?replicaSet=rs0&w=majority&wtimeoutMS=10000" "db.written.insertOne({_id: '$1'})"; }
keys() { at "$HOST:${PORT:-27017}/test?directConnection=true&readPreference=nearest" 'db.written.find().forEach(it => print(it._id))'; }

replicate() {
  as_member="&tls=true&tlsCAFile=$tls/ca.pem${1:+&authMechanism=MONGODB-X509&authSource=%24external&tlsCertificateKeyFile=$1}"
  at "$HOST/local?directConnection=true&readPreference=nearest" 'db.oplog.rs.findOne()'
}

backup() {
  at "$HOST/?directConnection=true" 'db.fsyncLock()'
  tar -C "$VOLUME/data" --exclude=diagnostic.data -cf "$1" . || test $? = 1 # The journal can grow despite the lock.
  at "$HOST/?directConnection=true" 'db.fsyncUnlock()'
}

at_primary() { at "$HOST/?replicaSet=rs0" "$1"; }
retire() { at_primary "rs.remove('$1:27017')"; }

convention() {
  if mkdir "$VOLUME/data"; then
    if [[ $ID == 1 ]] && ! at "$OTHERS/?replicaSet=rs0" 'db.hello()'; then
      until at "$HOST/?directConnection=true" "rs.initiate({_id: 'rs0', members: [{_id: 0, host: '$HOST'}]})"; do sleep 1; done &
    else
      until at "$OTHERS/?replicaSet=rs0" "rs.add('$HOST')"; do sleep 1; done &
    fi
  fi
  exec mongod --dbpath "$VOLUME/data" --replSet rs0 --bind_ip "$HOST" $SERVER_OPTIONS
}
