<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.rollcall</groupId>
    <artifactId>rollcall</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>
  <artifactId>rollcall-image</artifactId>
  <name>Rollcall image</name>
  <description>Configures Jib for the script "build" in this directory. It is not part of the main build.</description>

  <build>
    <plugins>
      <plugin>
        <groupId>com.google.cloud.tools</groupId>
        <artifactId>jib-maven-plugin</artifactId>
        <version>3.5.4</version>
        <dependencies>
          <dependency>
            <groupId>com.google.cloud.tools</groupId>
            <artifactId>jib-layer-filter-extension-maven</artifactId>
            <version>0.3.0</version>
          </dependency>
        </dependencies>
        <configuration>
          <to>
            <!-- containerd imports the archive under this name. The kubelet finds an image only if its name includes a
                 host. -->
            <image>localhost/rollcall:${project.version}</image>
          </to>
          <container>
            <format>OCI</format>
            <entrypoint>/opt/rollcall/bin/rollcall-gateway</entrypoint>
            <args>
              <arg>serve</arg>
              <arg>--config</arg>
              <arg>/etc/rollcall/gateway.yaml</arg>
            </args>
            <!-- Kubernetes can enforce runAsNonRoot only if the user is numeric. -->
            <user>65532:0</user>
            <environment>
              <PATH>/opt/rollcall/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin</PATH>
            </environment>
            <ports>
              <port>8090</port>
              <port>8091</port>
              <port>8443</port>
            </ports>
            <volumes>
              <volume>/var/lib/rollcall</volume>
            </volumes>
            <creationTime>${project.build.outputTimestamp}</creationTime>
            <labels>
              <org.opencontainers.image.title>Rollcall</org.opencontainers.image.title>
              <org.opencontainers.image.description>${project.parent.description}</org.opencontainers.image.description>
              <org.opencontainers.image.version>${project.version}</org.opencontainers.image.version>
              <org.opencontainers.image.licenses>Apache-2.0</org.opencontainers.image.licenses>
            </labels>
            <!-- Jib requires a main class, although the entry point does not use it. -->
            <mainClass>io.rollcall.server.app.command.Main</mainClass>
          </container>
          <extraDirectories>
            <!-- Each directory becomes a layer. The layers that change least often come first. -->
            <paths>
              <path>${project.build.directory}/runtime</path>
              <path>${project.build.directory}/libraries</path>
              <path>${project.build.directory}/rollcall</path>
            </paths>
            <!-- Jib ignores the modes of the source files, and uses 644 for files and 755 for directories. -->
            <permissions>
              <permission>
                <file>{**/bin/*,**/ld-*.so*,**/jspawnhelper,**/create-class-archive}</file>
                <mode>755</mode>
              </permission>
              <permission>
                <file>/tmp</file>
                <mode>777</mode>
              </permission>
              <permission>
                <!-- A new volume inherits this mode. The group needs access, because a container engine runs a user ID
                     that has no account with group ID 0. -->
                <file>{/etc/rollcall,/var/lib/rollcall}</file>
                <mode>770</mode>
              </permission>
            </permissions>
          </extraDirectories>
          <pluginExtensions>
            <pluginExtension>
              <!-- Omits the files that Jib generates for a plain Java application. -->
              <implementation>com.google.cloud.tools.jib.maven.extension.layerfilter.JibLayerFilterExtension</implementation>
              <configuration implementation="com.google.cloud.tools.jib.maven.extension.layerfilter.Configuration">
                <filters>
                  <filter>
                    <glob>/app/**</glob>
                  </filter>
                </filters>
              </configuration>
            </pluginExtension>
          </pluginExtensions>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
