<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.rollcall</groupId>
    <artifactId>rollcall</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>rollcall-junit</artifactId>
  <name>Rollcall test gateway</name>
  <description>Runs the real gateway, with TLS and tokens, for an application's tests.</description>

  <properties>
    <unpublished>false</unpublished>
    <maven.source.excludeResources>true</maven.source.excludeResources>
  </properties>

  <dependencies>
    <dependency>
      <!-- The application chooses between the plain client and the shaded one. -->
      <groupId>io.rollcall</groupId>
      <artifactId>rollcall-client</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <!-- This dependency only makes Maven stage the installation first. -->
      <groupId>io.rollcall</groupId>
      <artifactId>rollcall-distribution</artifactId>
      <version>${project.version}</version>
      <scope>provided</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <!-- The gateway's jars are resources, so that none of their classes reaches a test's class path. -->
        <directory>../distribution/target/rollcall-${project.version}</directory>
        <targetPath>io/rollcall/junit/gateway</targetPath>
        <includes>
          <include>lib/*.jar</include>
          <include>conf/jvm.options</include>
          <include>LICENSE</include>
          <include>**/THIRD-PARTY*</include>
        </includes>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <!-- Nearly all of the content is compressed already. -->
            <compress>false</compress>
            <manifestEntries>
              <Automatic-Module-Name>io.rollcall.junit</Automatic-Module-Name>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
