<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.rollcall</groupId>
    <artifactId>rollcall</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>rollcall-xds</artifactId>
  <name>Rollcall xDS server</name>
  <description>A gateway serves xDS if this jar and its library are on its class path.</description>

  <dependencies>
    <dependency>
      <groupId>io.rollcall</groupId>
      <artifactId>rollcall-core</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.envoyproxy.controlplane</groupId>
      <artifactId>api</artifactId>
    </dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <configuration>
          <!-- Copy only the Envoy API into target/lib. The core module supplies all other dependencies. -->
          <includeGroupIds>io.envoyproxy.controlplane</includeGroupIds>
        </configuration>
      </plugin>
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
        <!-- Adds the reachable sixth of the Envoy API to this jar, so that a release can omit the rest. -->
        <artifactId>maven-shade-plugin</artifactId>
        <configuration>
          <minimizeJar>true</minimizeJar>
          <artifactSet>
            <includes>
              <include>io.envoyproxy.controlplane:api</include>
            </includes>
          </artifactSet>
          <filters combine.self="override">
            <filter>
              <artifact>io.envoyproxy.controlplane:api</artifact>
              <excludes>
                <exclude>**/*.proto</exclude>
                <exclude>com/google/**</exclude>
              </excludes>
            </filter>
          </filters>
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
          <artifactId>rollcall-core</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.rollcall</groupId>
          <artifactId>rollcall-certs-dev</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
