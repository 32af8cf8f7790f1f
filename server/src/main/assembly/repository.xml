<!-- Ant: lays out the artifacts of bom/pom.xml, with their sources and parent POMs, as a Maven repository. -->
<project name="repository" default="repository">
  <macrodef name="publish">
    <attribute name="artifact"/>
    <attribute name="file"/>
    <attribute name="type"/>
    <attribute name="suffix" default=""/>
    <sequential>
      <copy file="${checkout}/@{file}" tofile="${repository}/org/larchmq/@{artifact}/${version}/@{artifact}-${version}@{suffix}.@{type}"/>
    </sequential>
  </macrodef>

  <macrodef name="module">
    <attribute name="name"/>
    <attribute name="directory" default="@{name}"/>
    <attribute name="finalName" default="larchmq-@{name}-${version}"/>
    <attribute name="type" default="jar"/>
    <sequential>
      <publish artifact="larchmq-@{name}" file="@{directory}/pom.xml" type="pom"/>
      <publish artifact="larchmq-@{name}" file="@{directory}/target/@{finalName}.@{type}" type="@{type}"/>
      <publish artifact="larchmq-@{name}" file="@{directory}/target/@{finalName}-sources.jar" suffix="-sources" type="jar"/>
    </sequential>
  </macrodef>

  <target name="repository">
    <publish artifact="larchmq" file="pom.xml" type="pom"/>
    <publish artifact="larchmq-bom" file="bom/pom.xml" type="pom"/>
    <module name="wire"/>
    <module name="jms-provider"/>
    <module name="spring-boot-starter"/>
    <module name="embedded"/>
    <module name="store"/>
    <module name="broker-core"/>
    <module name="protocol-edge"/>
    <module name="protocol-larch"/>
    <module name="protocol-amqp"/>
    <module name="protocol-rocketmq"/>
    <module name="protocol-stomp"/>
    <module name="protocol-mqtt"/>
    <module name="cluster"/>
    <module name="broker"/>
    <module name="ra-adapter" finalName="larchmq" type="rar"/>
    <publish artifact="larchmq-javax" file="javax/pom.xml" type="pom"/>
    <module name="jms-provider-javax" directory="javax/jms-provider"/>
    <module name="ra-adapter-javax" directory="javax/ra-adapter" finalName="larchmq-javax" type="rar"/>
    <checksum algorithm="SHA-1" fileext=".sha1">
      <fileset dir="${repository}" excludes="**/*.sha1"/>
    </checksum>
  </target>
</project>
