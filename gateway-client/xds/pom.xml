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
      <groupId>io.rollcall</groupId>
      <artifactId>rollcall-gateway-client</artifactId>
    </dependency>
    <dependency>
      <!-- The scope is "provided" because an application that uses xds:/// targets already depends on grpc-xds. -->
      <groupId>io.grpc</groupId>
      <artifactId>grpc-xds</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.rollcall</groupId>
      <artifactId>rollcall-certs-dev</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
