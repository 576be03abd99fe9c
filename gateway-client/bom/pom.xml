<?xml version="1.0" encoding="UTF-8"?>
<!-- Applications import this BOM to get the versions of gRPC, Netty, tcnative and protobuf that the client is tested
     with. It does not inherit from the root POM, because that would impose all of Rollcall's other dependency versions
     on those applications. BomTest checks that the versions here match those in the root POM. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.rollcall</groupId>
  <artifactId>rollcall-bom</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Rollcall BOM</name>
  <description>The versions of Rollcall's Java client and of the libraries that it is tested with.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <properties>
    <grpc.version>1.83.1</grpc.version>
    <netty.version>4.2.17.Final</netty.version>
    <tcnative.version>2.0.81.Final</tcnative.version>
    <protobuf.version>4.36.2</protobuf.version>
  </properties>

  <build>
    <!-- This POM has no parent, so repeat the root POM's plugin versions. Maven commands that run on all modules
         then work for this module as well. -->
    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.1.4</version>
        </plugin>
        <plugin>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.1.4</version>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.11.0</version>
        <configuration>
          <skip>true</skip>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.rollcall</groupId>
        <artifactId>rollcall-gateway-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.rollcall</groupId>
        <artifactId>rollcall-client-xds</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.rollcall</groupId>
        <artifactId>rollcall-client-shaded</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.rollcall</groupId>
        <artifactId>rollcall-ratis</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.rollcall</groupId>
        <artifactId>rollcall-jgroups</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.rollcall</groupId>
        <artifactId>rollcall-hazelcast</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.rollcall</groupId>
        <artifactId>rollcall-pekko</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.rollcall</groupId>
        <artifactId>rollcall-common</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.rollcall</groupId>
        <artifactId>rollcall-proto</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-tcnative-boringssl-static</artifactId>
        <version>${tcnative.version}</version>
      </dependency>
      <!-- Import Netty and gRPC first, because the first BOM that lists an artifact sets its version. -->
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.grpc</groupId>
        <artifactId>grpc-bom</artifactId>
        <version>${grpc.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-bom</artifactId>
        <version>${protobuf.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>
</project>
