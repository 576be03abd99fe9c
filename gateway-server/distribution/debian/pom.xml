<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.rollcall</groupId>
    <artifactId>rollcall</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>
  <artifactId>rollcall-debian</artifactId>
  <packaging>pom</packaging>
  <name>Rollcall Debian package</name>
  <description>Configures jdeb for the script "build" in this directory. It is not part of the main build.</description>

  <build>
    <plugins>
      <plugin>
        <groupId>org.vafer</groupId>
        <artifactId>jdeb</artifactId>
        <version>1.15</version>
        <configuration>
          <skipPOMs>false</skipPOMs>
          <attach>false</attach>
          <changesEnabled>false</changesEnabled>
          <controlDir>${project.basedir}/control</controlDir>
          <deb>${project.build.directory}/rollcall.deb</deb>
          <dataSet>
            <data>
              <type>archive</type>
              <src>${project.build.directory}/files.tar</src>
              <mapper>
                <type>perm</type>
                <uid>0</uid>
                <gid>0</gid>
                <user>root</user>
                <group>root</group>
              </mapper>
            </data>
          </dataSet>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
