<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 http://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>archives</id>
  <formats><format>tar.gz</format><format>zip</format></formats>
  <fileSets>
    <fileSet>
      <directory>${distribution}</directory>
      <outputDirectory/>
      <excludes><exclude>bin/larchmq</exclude></excludes>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
  </fileSets>
  <files>
    <file><source>${distribution}/bin/larchmq</source><outputDirectory>bin</outputDirectory><fileMode>0755</fileMode></file>
  </files>
</assembly>
