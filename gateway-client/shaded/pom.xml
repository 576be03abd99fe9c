<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.rollcall</groupId>
    <artifactId>rollcall</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>rollcall-client-shaded</artifactId>
  <name>Rollcall Java client, shaded</name>
  <description>The Java client with relocated copies of its libraries, which cannot conflict with an application's.</description>

  <dependencies>
    <dependency>
      <!-- The jar contains this dependency. Because it is optional, users of the jar do not inherit it. -->
      <groupId>io.rollcall</groupId>
      <artifactId>rollcall-client</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>default-jar</id>
            <configuration>
              <forceCreation>${shading}</forceCreation>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <configuration>
          <artifactSet>
            <excludes>
              <exclude>org.slf4j:*</exclude>
              <!-- These libraries contain only annotations, which are not needed at run time. -->
              <exclude>com.google.android:annotations</exclude>
              <exclude>com.google.code.findbugs:jsr305</exclude>
              <exclude>com.google.errorprone:*</exclude>
              <exclude>com.google.j2objc:*</exclude>
              <exclude>org.codehaus.mojo:animal-sniffer-annotations</exclude>
              <exclude>org.jspecify:*</exclude>
            </excludes>
          </artifactSet>
          <relocations>
            <relocation>
              <pattern>com.google.</pattern>
              <shadedPattern>io.rollcall.shaded.com.google.</shadedPattern>
            </relocation>
            <relocation>
              <pattern>com.nimbusds.</pattern>
              <shadedPattern>io.rollcall.shaded.com.nimbusds.</shadedPattern>
            </relocation>
            <relocation>
              <pattern>org.pcollections.</pattern>
              <shadedPattern>io.rollcall.shaded.org.pcollections.</shadedPattern>
            </relocation>
            <relocation>
              <pattern>io.grpc.</pattern>
              <shadedPattern>io.rollcall.shaded.io.grpc.</shadedPattern>
            </relocation>
            <relocation>
              <pattern>io.netty.</pattern>
              <shadedPattern>io.rollcall.shaded.io.netty.</shadedPattern>
            </relocation>
            <relocation>
              <pattern>io.perfmark.</pattern>
              <shadedPattern>io.rollcall.shaded.io.perfmark.</shadedPattern>
            </relocation>
            <relocation>
              <!-- The generated messages extend relocated classes, so they must not replace those of rollcall-proto. -->
              <pattern>io.rollcall.v1.</pattern>
              <shadedPattern>io.rollcall.shaded.io.rollcall.v1.</shadedPattern>
            </relocation>
            <!-- Netty derives the file name of its native TLS library from the prefix of its own package. -->
            <relocation>
              <pattern>META-INF/native/libnetty</pattern>
              <shadedPattern>META-INF/native/libio_rollcall_shaded_netty</shadedPattern>
            </relocation>
            <relocation>
              <pattern>META-INF/native/netty</pattern>
              <shadedPattern>META-INF/native/io_rollcall_shaded_netty</shadedPattern>
            </relocation>
          </relocations>
          <transformers>
            <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
          </transformers>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.moditect</groupId>
        <artifactId>moditect-maven-plugin</artifactId>
        <configuration>
          <jdepsExtraArgs>
            <arg>--ignore-missing-deps</arg>
            <arg>--multi-release=25</arg>
          </jdepsExtraArgs>
          <module>
            <moduleInfo>
              <name>io.rollcall.client</name>
              <requires>java.logging; java.naming; jdk.unsupported; org.slf4j; !*;</requires>
              <!-- The adapters and the fake gateway use the internal and the relocated packages. -->
              <exports>*;</exports>
              <uses>
                io.rollcall.shaded.io.grpc.LoadBalancerProvider;
                io.rollcall.shaded.io.grpc.ManagedChannelProvider;
                io.rollcall.shaded.io.grpc.NameResolverProvider;
                io.rollcall.shaded.io.grpc.ServerProvider;
              </uses>
            </moduleInfo>
          </module>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
