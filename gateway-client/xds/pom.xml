<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.rollcall</groupId>
    <artifactId>rollcall</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>rollcall-client-xds</artifactId>
  <name>Rollcall xDS credentials</name>
  <description>Supplies a Rollcall certificate and token to gRPC's xDS client.</description>

  <properties>
    <unpublished>false</unpublished>
  </properties>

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
    <dependency>
      <!-- The scope is "provided" because an application that uses xds:/// targets already depends on grpc-xds. -->
      <groupId>io.grpc</groupId>
      <artifactId>grpc-xds</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-netty</artifactId>
    </dependency>
  </dependencies>

  <!-- These credentials need a plain client, which runs on the application's own gRPC. The jar has a relocated copy of
       that client, because its classes have the same names as those of the shaded client, which adapters use. The copy
       includes protobuf 4, because grpc-xds depends on protobuf 3. -->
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
            <includes>
              <include>io.rollcall:*</include>
              <include>com.google.api.grpc:proto-google-common-protos</include>
              <include>com.google.protobuf:protobuf-java</include>
              <include>com.nimbusds:*</include>
              <include>io.grpc:grpc-protobuf*</include>
              <include>org.pcollections:pcollections</include>
            </includes>
          </artifactSet>
          <relocations>
            <relocation>
              <pattern>io.rollcall.</pattern>
              <shadedPattern>io.rollcall.client.xds.shaded.io.rollcall.</shadedPattern>
              <excludes>
                <exclude>io.rollcall.client.xds.**</exclude>
              </excludes>
            </relocation>
            <relocation>
              <pattern>com.google.protobuf.</pattern>
              <shadedPattern>io.rollcall.client.xds.shaded.com.google.protobuf.</shadedPattern>
            </relocation>
            <relocation>
              <pattern>com.google.rpc.</pattern>
              <shadedPattern>io.rollcall.client.xds.shaded.com.google.rpc.</shadedPattern>
            </relocation>
            <relocation>
              <pattern>com.nimbusds.</pattern>
              <shadedPattern>io.rollcall.client.xds.shaded.com.nimbusds.</shadedPattern>
            </relocation>
            <relocation>
              <pattern>org.pcollections.</pattern>
              <shadedPattern>io.rollcall.client.xds.shaded.org.pcollections.</shadedPattern>
            </relocation>
            <relocation>
              <pattern>io.grpc.protobuf.</pattern>
              <shadedPattern>io.rollcall.client.xds.shaded.io.grpc.protobuf.</shadedPattern>
            </relocation>
            <!-- Use grpc-netty-shaded, on which grpc-xds depends, so that the application gets no other Netty. -->
            <relocation>
              <pattern>io.grpc.netty.</pattern>
              <shadedPattern>io.grpc.netty.shaded.io.grpc.netty.</shadedPattern>
            </relocation>
            <relocation>
              <pattern>io.netty.</pattern>
              <shadedPattern>io.grpc.netty.shaded.io.netty.</shadedPattern>
            </relocation>
          </relocations>
          <transformers>
            <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
              <resource>META-INF/THIRD-PARTY.txt</resource>
              <file>${project.basedir}/../shaded/src/main/resources/META-INF/THIRD-PARTY.txt</file>
            </transformer>
            <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
              <resource>META-INF/LICENSE.txt</resource>
              <file>${project.basedir}/../../LICENSE</file>
            </transformer>
          </transformers>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>tests</id>
      <activation>
        <property>
          <name>!maven.test.skip</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>io.rollcall</groupId>
          <artifactId>rollcall-certs-dev</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.rollcall</groupId>
          <artifactId>rollcall-certs-dev</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
