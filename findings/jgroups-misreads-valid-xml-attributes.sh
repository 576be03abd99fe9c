#!/usr/bin/env bash
# org.jgroups:jgroups 5.5.7.Final silently misreads valid XML attributes in a protocol stack.
#
# Expected: a stack file is XML, so single and double quotes are equivalent, and &amp; stands for & (XML 1.0 §2.3, §4.6).
# Observed: JGroups has its own parser, and reports no error in any of these cases. An attribute in single quotes
# receives the value of the next attribute in double quotes, which is itself lost. Without such an attribute, the value
# is empty. Entities are not decoded, so a discovery protocol receives a JDBC URL that still contains "&amp;".
# Workaround: use double quotes, and pass values with special characters as ${property} references.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
maven_jars org.jgroups:jgroups:5.5.7.Final

cat >protocols <<'END'
<TCP bind_port="7811" port_range="0"/>
<TCP bind_port='7811' port_range="0"/>
<TCP bind_port='7811'/>
<JDBC_PING2 connection_url="jdbc:postgresql://db/app?ssl=true&amp;user=app"/>
END
cat >Seen.java <<'END'
import java.io.ByteArrayInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.TreeMap;
import org.jgroups.conf.XmlConfigurator;

public class Seen {
    public static void main(String[] args) throws Exception {
        for (String protocol : Files.readAllLines(Path.of("protocols"))) {
            byte[] xml = ("<config xmlns=\"urn:org:jgroups\">" + protocol + "</config>").getBytes();
            var stack = XmlConfigurator.getInstance(new ByteArrayInputStream(xml)).getProtocolStack();
            System.out.println(new TreeMap<>(stack.get(0).getProperties()));
        }
    }
}
END
expect "$(java -cp 'lib/*' Seen.java)" <<'END'
{bind_port=7811, port_range=0}
{bind_port=0}
{bind_port=}
{connection_url=jdbc:postgresql://db/app?ssl=true&amp;user=app}
END
