#!/usr/bin/env bash
# This script tests which classes JDK 17 includes in a class-data sharing (CDS) archive that -Xshare:dump creates from a
# class list. The test program calls CommandLine.registerConverter in picocli 4.7.7.
#
# Expected: picocli's own classes are archived whether the program implements its converter as a lambda or as a class.
# Observed: with a lambda, the converter interface and all of picocli's built-in converters are excluded from the
# archive, and are loaded from the jar at each start. The cause is that the class list includes the lambda, so the JVM
# links the converter interface while creating the archive. That interface is compiled for Java 5 (class file version
# 49). Once such an old interface is linked, the JVM archives neither the interface nor the classes that depend on it.
# -Xlog:cds reports this as "Old class has been linked".
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
maven_jars info.picocli:picocli:4.7.7

cat >Seen.java <<'JAVA'
import picocli.CommandLine;

public class Seen {
    static class OfItsOwn implements CommandLine.ITypeConverter<Seen> {
        public Seen convert(String text) {
            return new Seen();
        }
    }

    static class WithLambda {
        public static void main(String[] args) {
            start(text -> new Seen());
        }
    }

    static class WithClass {
        public static void main(String[] args) {
            start(new OfItsOwn());
        }
    }

    static void start(CommandLine.ITypeConverter<Seen> converter) {
        new CommandLine(CommandLine.Model.CommandSpec.create()).registerConverter(Seen.class, converter);
    }
}
JAVA
javac -cp 'lib/*' -d classes Seen.java
jar cf seen.jar -C classes .
jars=seen.jar:lib/picocli-4.7.7.jar

# archived MAIN: creates an archive for the program MAIN, and runs the program with that archive. Prints whether none,
# some or all of picocli's converters were loaded from the archive.
archived() {
  java -XX:DumpLoadedClassList="$1.list" -cp "$jars" "$1"
  java -Xshare:dump -Xlog:disable -XX:SharedClassListFile="$1.list" -XX:SharedArchiveFile="$1.jsa" -cp "$jars"
  java -XX:SharedArchiveFile="$1.jsa" -Xlog:class+load:file=loaded.log -cp "$jars" "$1"
  local all shared
  all=$(grep -c 'BuiltIn.*Converter ' loaded.log)
  shared=$(grep 'BuiltIn.*Converter ' loaded.log | grep -c 'shared objects' || true)
  if ((shared == 0)); then echo none; elif ((shared == all)); then echo all; else echo some; fi
}

expect "with a lambda: $(archived 'Seen$WithLambda')
with a class: $(archived 'Seen$WithClass')" <<'END'
with a lambda: none
with a class: all
END
