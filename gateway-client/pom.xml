<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.rollcall</groupId>
    <artifactId>rollcall</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../pom.xml</relativePath>
  </parent>
  <artifactId>rollcall-client-modules</artifactId>
  <packaging>pom</packaging>
  <name>Rollcall clients</name>
  <description>Aggregates the Java client, its framework integrations, the command line, the examples, and the helpers that they share with the gateway.</description>

  <modules>
    <module>bom</module>
    <module>common</module>
    <module>yaml</module>
    <module>admin-api</module>
    <module>java</module>
    <module>shaded</module>
    <module>testing</module>
    <module>xds</module>
    <module>integrations/ratis</module>
    <module>integrations/jgroups</module>
    <module>integrations/hazelcast</module>
    <module>integrations/pekko</module>
    <module>cli</module>
    <module>examples/demo</module>
  </modules>
</project>
