#!/usr/bin/env bash
# In org.conscrypt:conscrypt-openjdk-uber 2.5.2, Conscrypt.newProvider fails on Linux if the default locale is Turkish.
#
# Expected: loading the native library from the jar does not depend on the user's locale.
# Observed: the library's name is derived from os.name, lowercased in the default locale. In Turkish, "Linux" becomes
# "lınux" with a dotless i. No such library exists, so the provider cannot be created. A program that falls back to the
# JDK's signature implementation runs slower, and a program without a fallback fails.
# Workaround: call Locale.setDefault(Locale.ROOT) before the first use of Conscrypt.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
maven_jars org.conscrypt:conscrypt-openjdk-uber:2.5.2

cat >Seen.java <<'END'
public class Seen {
    public static void main(String[] args) {
        try {
            System.out.println("provider " + org.conscrypt.Conscrypt.newProvider().getName());
        } catch (UnsatisfiedLinkError e) {
            System.out.println(e.getMessage().replaceAll(" in java.library.path.*", ""));
        }
    }
}
END
javac -cp 'lib/*' Seen.java
seen() { LC_ALL=C.UTF-8 java -Dfile.encoding=UTF-8 -Dsun.stdout.encoding=UTF-8 "$@" -cp 'lib/*:.' Seen; }
expect "English: $(seen -Duser.language=en)
Turkish: $(seen -Duser.language=tr)" <<'END'
English: provider Conscrypt
Turkish: no conscrypt_openjdk_jni-lınux-x86_64
END
