<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.rollcall</groupId>
    <artifactId>rollcall</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>rollcall-distribution</artifactId>
  <name>Rollcall distribution</name>
  <description>The Rollcall gateway and its command-line client.</description>

  <properties>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <!-- The files of an installation, as assembly/tree.xml stages them. -->
    <tree>${project.build.directory}/rollcall-${project.version}</tree>
    <!-- Generated files that are added to the tree. -->
    <generated>${project.build.directory}/generated</generated>
    <!-- The directory from which scripts/package collects this module's release files. -->
    <dist>${project.build.directory}/dist</dist>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.rollcall</groupId>
      <artifactId>rollcall-gateway-server</artifactId>
    </dependency>
    <dependency>
      <groupId>io.rollcall</groupId>
      <artifactId>rollcall-xds</artifactId>
    </dependency>
    <dependency>
      <!-- Both programs share lib/. This scope keeps the jars that only the client needs off the gateway's class
           path, above all slf4j-nop, which would compete with Logback. -->
      <groupId>io.rollcall</groupId>
      <artifactId>rollcall-cli</artifactId>
      <scope>provided</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <execution>
            <!-- Staging only adds files, so delete the previous tree, which may hold jars that are no longer used. -->
            <id>previous-tree</id>
            <phase>initialize</phase>
            <goals>
              <goal>clean</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- This module's jar becomes lib/rollcall-gateway.jar. It holds only a manifest. -->
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <addMavenDescriptor>false</addMavenDescriptor>
            <manifest>
              <mainClass>io.rollcall.server.command.Main</mainClass>
              <addClasspath>true</addClasspath>
            </manifest>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-assembly-plugin</artifactId>
        <version>3.7.1</version>
        <configuration>
          <finalName>rollcall-${project.version}</finalName>
          <appendAssemblyId>false</appendAssemblyId>
          <attach>false</attach>
          <tarLongFileMode>posix</tarLongFileMode>
          <overrideUid>0</overrideUid>
          <overrideGid>0</overrideGid>
          <overrideUserName>root</overrideUserName>
          <overrideGroupName>root</overrideGroupName>
        </configuration>
        <executions>
          <execution>
            <id>tree-and-archive</id>
            <phase>package</phase>
            <goals>
              <goal>single</goal>
            </goals>
            <configuration>
              <descriptors>
                <descriptor>assembly/tree.xml</descriptor>
                <descriptor>assembly/archive.xml</descriptor>
              </descriptors>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Builds the other files of a release. scripts/package activates this profile. -->
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-assembly-plugin</artifactId>
            <executions>
              <execution>
                <id>cli-archive</id>
                <phase>package</phase>
                <goals>
                  <goal>single</goal>
                </goals>
                <configuration>
                  <finalName>rollcall-cli-${project.version}</finalName>
                  <outputDirectory>${dist}</outputDirectory>
                  <descriptors>
                    <descriptor>assembly/cli.xml</descriptor>
                  </descriptors>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
