<?xml version="1.0" encoding="UTF-8"?>
<!-- The Helm chart, in the format of "helm package". Packing it here keeps Helm out of the build's requirements. -->
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0">
  <id>chart</id>
  <formats>
    <format>tgz</format>
  </formats>
  <baseDirectory>rollcall</baseDirectory>
  <fileSets>
    <fileSet>
      <directory>helm/rollcall</directory>
      <outputDirectory/>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
  </fileSets>
</assembly>
