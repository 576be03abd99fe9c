<?xml version="1.0" encoding="UTF-8"?>
<!-- The main archive, which holds the whole tree. Explicit modes keep the builder's umask out of the archive. -->
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0">
  <id>archive</id>
  <formats>
    <format>tar.gz</format>
  </formats>
  <fileSets>
    <fileSet>
      <directory>${tree}</directory>
      <outputDirectory/>
      <includes>
        <include>bin/**</include>
        <include>lib/create-class-archive</include>
        <include>%regex[share/recipes/[a-z]+]</include>
      </includes>
      <fileMode>0755</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
    <fileSet>
      <directory>${tree}</directory>
      <outputDirectory/>
      <excludes>
        <exclude>bin/**</exclude>
        <exclude>lib/create-class-archive</exclude>
        <exclude>%regex[share/recipes/[a-z]+]</exclude>
      </excludes>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
  </fileSets>
</assembly>
