<!-- Ant: generates the sources of a javax module in its target/generated. Each module has a target here. -->
<project name="generate" xmlns:if="ant:if">
  <dirname property="javax" file="${ant.file.generate}"/>
  <property name="checkout" location="${javax}/.."/>
  <property name="staged" location="${output}/staged"/>
  <property name="generated" location="${output}/generated"/>

  <macrodef name="stage">
    <attribute name="from"/>
    <attribute name="includes" default="**"/>
    <attribute name="excludes" default=""/>
    <sequential>
      <copy todir="${staged}"><fileset dir="${checkout}/@{from}" includes="@{includes}" excludes="@{excludes}"/></copy>
    </sequential>
  </macrodef>

  <!-- Fails if the text is no longer in the original. -->
  <macrodef name="change">
    <attribute name="in"/>
    <attribute name="from"/>
    <attribute name="to"/>
    <sequential>
      <replace dir="${staged}" includes="**/@{in}" token="@{from}" value="@{to}" encoding="UTF-8" failOnNoReplacements="true"/>
    </sequential>
  </macrodef>

  <!--
    Any difference from the last build empties the module's build directory, so that nothing made from an old or deleted source
    survives. The comparison is by content. Without a difference nothing is touched, so nothing is compiled again.
  -->
  <macrodef name="generate">
    <element name="steps" implicit="true"/>
    <sequential>
      <fail unless="output" message="The property output must name the module's build directory."/>
      <delete dir="${staged}"/>
      <steps/>
      <replaceregexp match="\bjakarta\.(jms|resource|transaction|annotation|ejb|enterprise|inject|servlet|ws)\b" replace="javax.\1"
                     flags="g" encoding="UTF-8">
        <fileset dir="${staged}" includes="**/*.java,**/*.xml"/>
      </replaceregexp>
      <mkdir dir="${generated}"/>
      <condition property="changed">
        <resourcecount when="greater" count="0">
          <union>
            <fileset dir="${staged}"><different targetdir="${generated}" ignoreFileTimes="true"/></fileset>
            <fileset dir="${generated}"><present targetdir="${staged}" present="srconly"/></fileset>
          </union>
        </resourcecount>
      </condition>
      <delete includeEmptyDirs="true" if:set="changed">
        <fileset dir="${output}" includes="*/**" excludes="staged/**,antrun/**" defaultexcludes="false" followsymlinks="false"/>
      </delete>
      <!-- Copying resets the file modes, which go into the sources jar. After a replacement they depend on the file system. -->
      <copy todir="${generated}" if:set="changed"><fileset dir="${staged}"/></copy>
      <delete dir="${staged}"/>
    </sequential>
  </macrodef>

  <target name="larchmq-jms-provider-javax">
    <generate>
      <stage from="jms-provider/src" includes="main/**"/>
      <move file="${staged}/main/resources/META-INF/larchmq/jakarta.variant" tofile="${staged}/main/resources/META-INF/larchmq/javax.variant"/>
      <change in="package-info.java" from="Jakarta Messaging 3.1" to="JMS 2.0"/>
    </generate>
  </target>

  <target name="larchmq-ra-adapter-javax">
    <generate>
      <stage from="ra-adapter/src" includes="main/**"/>
      <change in="ra.xml" from="https://jakarta.ee/xml/ns/jakartaee" to="http://xmlns.jcp.org/xml/ns/javaee"/>
      <change in="ra.xml" from="connector_2_1.xsd" to="connector_1_7.xsd"/>
      <change in="ra.xml" from='version="2.1"' to='version="1.7"'/>
      <change in="package-info.java" from="Jakarta Connectors 2.1" to="Connectors 1.7"/>
    </generate>
    <!-- the RAR plugin would pack the jars of earlier builds too -->
    <delete dir="${output}/larchmq-javax"/>
  </target>

  <target name="larchmq-conformance-javax">
    <generate>
      <stage from="tck-runner/src" includes="test/resources/**,test/**/conformance/**,test/**/extension/**" excludes="**/ConformanceTable*"/>
      <copy todir="${staged}/test"><fileset dir="${checkout}/embedded/src/main" includes="**/LarchMQExtension.java"/></copy>
      <change in="ConnectionTest.java" from='"3.1"' to='"2.0"'/>
      <change in="ConnectionTest.java" from="JMSMajorVersion()).isEqualTo(3)" to="JMSMajorVersion()).isEqualTo(2)"/>
      <change in="ConnectionTest.java" from="JMSMinorVersion()).isEqualTo(1)" to="JMSMinorVersion()).isEqualTo(0)"/>
      <change in="AdministeredObjectsTest.java" from='"3.1"' to='"2.0"'/>
    </generate>
  </target>

  <target name="larchmq-order-service-javax">
    <generate>
      <stage from="samples/order-service/src" includes="main/**"/>
    </generate>
  </target>

  <target name="larchmq-ra-servers-javax">
    <generate>
      <stage from="ra-adapter/servers/src" includes="test/**"/>
      <change in="ApplicationServer.java" from="../target/larchmq.rar" to="../../server/target/larchmq/application-servers/larchmq-javax.rar"/>
      <change in="Applications.java" from='ORDER_SERVICE, "target/' to='"../order-service/target/'/>
      <change in="Setting.java" from="src/test/settings" to="target/generated/test/settings"/>
      <change in="ServerContainer.java" from="Servlet 6.0" to="Servlet 3.0"/>
      <change in="ServerContainer.java" from="ArquillianServletRunnerEE9" to="ArquillianServletRunner"/>
    </generate>
  </target>
</project>
