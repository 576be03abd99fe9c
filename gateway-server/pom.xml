<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.rollcall</groupId>
    <artifactId>rollcall</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../pom.xml</relativePath>
  </parent>
  <artifactId>rollcall-server-modules</artifactId>
  <packaging>pom</packaging>
  <name>Rollcall server</name>
  <description>Aggregates the gateway, its distribution, its system tests and its benchmarks.</description>

  <modules>
    <module>internal-proto</module>
    <module>issuer</module>
    <module>core</module>
    <module>app</module>
    <module>xds</module>
  </modules>

  <profiles>
    <profile>
      <id>tests</id>
      <activation>
        <property>
          <name>!maven.test.skip</name>
        </property>
      </activation>
      <modules>
        <module>system-tests</module>
      </modules>
    </profile>
    <profile>
      <id>benchmarks</id>
      <modules>
        <module>benchmarks</module>
      </modules>
    </profile>
    <profile>
      <id>distribution</id>
      <modules>
        <module>distribution</module>
        <module>junit</module>
      </modules>
    </profile>
  </profiles>
</project>
