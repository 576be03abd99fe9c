<?xml version="1.0" encoding="UTF-8"?>
<!-- This BOM must not change the version of any other library in an application. It therefore lists only Rollcall's
     artifacts, and does not inherit from the root POM. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.rollcall</groupId>
  <artifactId>rollcall-bom</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Rollcall BOM</name>
  <description>The versions of Rollcall's Java client and adapters.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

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
        <artifactId>rollcall-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.rollcall</groupId>
        <artifactId>rollcall-client-testing</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.rollcall</groupId>
        <artifactId>rollcall-client-testing</artifactId>
        <version>${project.version}</version>
        <classifier>shaded</classifier>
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
    </dependencies>
  </dependencyManagement>
</project>
