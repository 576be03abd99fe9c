#!/usr/bin/env bash
# This script tests whether JDK 17 includes the classes of picocli 4.7.7 in a class-data sharing (CDS) archive.
#
# Expected: an archive created with -XX:ArchiveClassesAtExit includes picocli's classes, just as it includes those of
# the JDK and of other jars.
# Observed: the archive includes none of picocli's classes. picocli targets Java 5 (class file version 49), and an
# archive created at exit excludes classes older than version 50. Only -Xlog:cds reports this.
# Workaround: create the archive from a class list (-Xshare:dump with -XX:SharedClassListFile), which includes such
# classes since JDK 17.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
maven_jars info.picocli:picocli:4.7.7

cat >Seen.java <<'END'
public class Seen {
    public static void main(String[] args) {
        System.exit(new picocli.CommandLine(picocli.CommandLine.Model.CommandSpec.create()).getSubcommands().size());
    }
}
END
javac -cp 'lib/*' -d classes Seen.java
jar cf seen.jar -C classes .
jars=seen.jar:lib/picocli-4.7.7.jar

# from <archive>: prints whether none, some or most of picocli's classes are loaded from that archive.
from() {
  java -XX:SharedArchiveFile="$1" -Xlog:class+load:file=loaded.log -cp "$jars" Seen
  local all archived
  all=$(grep -c 'picocli\.' loaded.log)
  archived=$(grep 'picocli\.' loaded.log | grep -c 'shared objects' || true)
  if ((archived == 0)); then echo none; elif ((archived > all / 2)); then echo most; else echo some; fi
}

java -XX:ArchiveClassesAtExit=exit.jsa -Xlog:disable -cp "$jars" Seen
java -XX:DumpLoadedClassList=list -cp "$jars" Seen
java -Xshare:dump -Xlog:disable -XX:SharedClassListFile=list -XX:SharedArchiveFile=list.jsa -cp "$jars"
expect "made at exit: $(from exit.jsa)
made from a list: $(from list.jsa)" <<'END'
made at exit: none
made from a list: most
END
