<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.larchmq</groupId>
    <artifactId>larchmq</artifactId>
    <version>0.5.0</version>
  </parent>
  <artifactId>larchmq-server</artifactId>
  <name>LarchMQ server</name>
  <description>The stand-alone broker: configuration, launcher and command line; builds the distribution</description>

  <properties>
    <automatic.module.name>org.larchmq.server</automatic.module.name>
    <distribution>${project.build.directory}/larchmq</distribution>
    <maven.javadoc.skip>true</maven.javadoc.skip>
  </properties>

  <dependencies>
    <dependency><groupId>org.larchmq</groupId><artifactId>larchmq-broker</artifactId></dependency>
    <dependency><groupId>org.larchmq</groupId><artifactId>larchmq-protocol-amqp</artifactId></dependency>
    <dependency><groupId>org.larchmq</groupId><artifactId>larchmq-protocol-rocketmq</artifactId></dependency>
    <dependency><groupId>org.larchmq</groupId><artifactId>larchmq-protocol-stomp</artifactId></dependency>
    <dependency><groupId>org.larchmq</groupId><artifactId>larchmq-protocol-mqtt</artifactId></dependency>
    <dependency><groupId>org.larchmq</groupId><artifactId>larchmq-store</artifactId></dependency>
    <dependency><groupId>org.larchmq</groupId><artifactId>larchmq-upgrade</artifactId></dependency>
    <dependency><groupId>org.larchmq</groupId><artifactId>larchmq-wire</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>com.unboundid</groupId><artifactId>unboundid-ldapsdk</artifactId></dependency>
    <dependency><groupId>com.nimbusds</groupId><artifactId>nimbus-jose-jwt</artifactId></dependency>
    <dependency><groupId>org.snakeyaml</groupId><artifactId>snakeyaml-engine</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <dependency><groupId>org.eclipse.jetty</groupId><artifactId>jetty-server</artifactId></dependency>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-core</artifactId></dependency>
    <dependency><groupId>com.h2database</groupId><artifactId>h2</artifactId><version>${h2.version}</version></dependency>
    <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-exposition-textformats</artifactId></dependency>
    <dependency><groupId>jakarta.jms</groupId><artifactId>jakarta.jms-api</artifactId></dependency>
    <dependency><groupId>org.larchmq</groupId><artifactId>larchmq-jms-provider</artifactId></dependency>
    <!-- not known to the code: commands found by name (perf, rig), and what quickstart runs -->
    <dependency><groupId>org.larchmq</groupId><artifactId>larchmq-bench</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency>
      <groupId>org.larchmq</groupId><artifactId>larchmq-samples</artifactId><version>${project.version}</version><scope>provided</scope>
      <exclusions><exclusion><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId></exclusion></exclusions>
    </dependency>
    <!-- for application-servers/ only -->
    <dependency>
      <groupId>org.larchmq</groupId><artifactId>larchmq-ra-adapter</artifactId><version>${project.version}</version><type>rar</type><scope>provided</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.larchmq</groupId><artifactId>larchmq-order-service</artifactId><version>${project.version}</version><type>war</type><scope>provided</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <!-- also builds the jar for client-javax/ first, which must not be on any class path of this module -->
    <dependency>
      <groupId>org.larchmq</groupId><artifactId>larchmq-ra-adapter-javax</artifactId><version>${project.version}</version><type>rar</type><scope>provided</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <!-- renders manual/ first, and brings its browser libraries into the SBOM -->
    <dependency><groupId>org.larchmq</groupId><artifactId>larchmq-manual</artifactId><version>${project.version}</version><type>pom</type><scope>provided</scope></dependency>
    <!-- unpacked into the console below; declared for the SBOM -->
    <dependency><groupId>org.webjars.npm</groupId><artifactId>preact</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.webjars.npm</groupId><artifactId>uplot</artifactId><scope>provided</scope></dependency>
    <!-- for client/compression/, where export and sql find them too -->
    <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-clean-plugin</artifactId>
        <executions>
          <execution>
            <!-- bin/larchmq takes every jar in lib/: none of an earlier build may be left there -->
            <id>earlier-distribution</id>
            <phase>prepare-package</phase>
            <goals><goal>clean</goal></goals>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets><fileset><directory>${project.build.directory}/larchmq</directory></fileset></filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-assembly-plugin</artifactId>
        <executions>
          <execution>
            <id>distribution</id>
            <phase>package</phase>
            <goals><goal>single</goal></goals>
            <configuration>
              <descriptors><descriptor>src/main/assembly/distribution.xml</descriptor></descriptors>
              <finalName>larchmq</finalName>
              <!-- in the samples' POMs, @name@ is filled in here, and expressions are left to the user's Maven -->
              <delimiters><delimiter>@</delimiter></delimiters>
              <appendAssemblyId>false</appendAssemblyId>
              <attach>false</attach>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>libraries-of-the-console</id>
            <phase>generate-resources</phase>
            <goals><goal>unpack</goal></goals>
            <configuration>
              <artifactItems>
                <artifactItem>
                  <groupId>org.webjars.npm</groupId><artifactId>preact</artifactId>
                  <outputDirectory>${project.build.outputDirectory}/org/larchmq/server/console/preact</outputDirectory>
                  <fileMappers><org.codehaus.plexus.components.io.filemappers.FlattenFileMapper/></fileMappers>
                </artifactItem>
                <artifactItem>
                  <groupId>org.webjars.npm</groupId><artifactId>uplot</artifactId>
                  <outputDirectory>${project.build.outputDirectory}/org/larchmq/server/console/uplot</outputDirectory>
                  <fileMappers><org.codehaus.plexus.components.io.filemappers.FlattenFileMapper/></fileMappers>
                </artifactItem>
              </artifactItems>
              <includes>**/dist/preact.module.js,**/dist/hooks.module.js,**/dist/uPlot.esm.js,**/dist/uPlot.min.css,**/webjars/*/*/LICENSE</includes>
              <overWriteReleases>true</overWriteReleases>
            </configuration>
          </execution>
          <execution>
            <!-- so that the samples run without a warning; beside logback on our own class path it would cause one -->
            <id>logging-of-samples</id>
            <phase>prepare-package</phase>
            <goals><goal>copy</goal></goals>
            <configuration>
              <artifactItems>
                <artifactItem><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><version>${slf4j.version}</version></artifactItem>
              </artifactItems>
              <outputDirectory>${project.build.directory}/larchmq/samples</outputDirectory>
            </configuration>
          </execution>
          <execution>
            <!-- cannot be a dependency, because it has the coordinates of the Jakarta API -->
            <id>api-of-the-javax-client</id>
            <phase>prepare-package</phase>
            <goals><goal>copy</goal></goals>
            <configuration>
              <artifactItems>
                <artifactItem><groupId>jakarta.jms</groupId><artifactId>jakarta.jms-api</artifactId><version>${jms-api-javax.version}</version></artifactItem>
              </artifactItems>
              <outputDirectory>${distribution}/client-javax</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId>
        <executions>
          <execution>
            <!-- tests of the packed distribution, once there is one -->
            <id>distribution</id>
            <phase>integration-test</phase>
            <goals><goal>test</goal></goals>
            <configuration>
              <includes><include>**/*DistributionIT.java</include></includes>
              <!-- no broker runs long enough to repay the optimizing compiler -->
              <environmentVariables><LARCHMQ_JAVA_OPTS>-XX:TieredStopAtLevel=1</LARCHMQ_JAVA_OPTS></environmentVariables>
              <systemPropertyVariables><archive.version>${project.version}</archive.version></systemPropertyVariables>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- what ./larchmq leaves out: repository/, the archives, and large test dependencies that the assembly plugin would download -->
      <id>full-build</id>
      <activation><property><name>!distributionOnly</name></property></activation>
      <dependencies>
        <dependency>
          <groupId>org.larchmq</groupId><artifactId>larchmq-protocol-rocketmq</artifactId><version>${project.version}</version>
          <type>test-jar</type><scope>test</scope>
        </dependency>
        <dependency>
          <groupId>org.larchmq</groupId><artifactId>larchmq-protocol-stomp</artifactId><version>${project.version}</version>
          <type>test-jar</type><scope>test</scope>
        </dependency>
        <dependency>
          <groupId>org.larchmq</groupId><artifactId>larchmq-protocol-mqtt</artifactId><version>${project.version}</version>
          <type>test-jar</type><scope>test</scope>
        </dependency>
        <dependency><groupId>org.larchmq</groupId><artifactId>larchmq-broker</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>org.apache.qpid</groupId><artifactId>qpid-jms-client</artifactId><scope>test</scope></dependency>
        <dependency><groupId>com.networknt</groupId><artifactId>json-schema-validator</artifactId><scope>test</scope></dependency>
        <dependency>
          <groupId>org.seleniumhq.selenium</groupId><artifactId>selenium-chrome-driver</artifactId><scope>test</scope>
          <exclusions>
            <exclusion><groupId>net.bytebuddy</groupId><artifactId>byte-buddy</artifactId></exclusion>
          </exclusions>
        </dependency>
        <dependency><groupId>org.webjars.npm</groupId><artifactId>axe-core</artifactId><version>4.6.3</version><scope>test</scope></dependency>
        <!-- builds the starter and the embedded broker first, for repository/ and ReleasedApiTest -->
        <dependency>
          <groupId>org.larchmq</groupId><artifactId>larchmq-spring-boot-starter</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>shell-completion</id>
                <phase>prepare-package</phase>
                <goals><goal>run</goal></goals>
                <configuration>
                  <target>
                    <mkdir dir="${distribution}/share"/>
                    <java classname="org.larchmq.server.Main" classpathref="maven.runtime.classpath" fork="true"
                          failonerror="true" logError="true" output="${distribution}/share/completion.bash">
                      <arg value="completion"/>
                    </java>
                  </target>
                </configuration>
              </execution>
              <execution>
                <id>repository</id>
                <phase>prepare-package</phase>
                <goals><goal>run</goal></goals>
                <configuration>
                  <target>
                    <ant antfile="${basedir}/src/main/assembly/repository.xml">
                      <property name="checkout" location="${basedir}/.."/>
                      <property name="repository" location="${distribution}/repository"/>
                      <property name="version" value="${project.version}"/>
                    </ant>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-assembly-plugin</artifactId>
            <executions>
              <execution>
                <id>archives</id>
                <phase>package</phase>
                <goals><goal>single</goal></goals>
                <configuration>
                  <descriptors><descriptor>src/main/assembly/archives.xml</descriptor></descriptors>
                  <finalName>larchmq-${project.version}</finalName>
                  <appendAssemblyId>false</appendAssemblyId>
                  <recompressZippedFiles>false</recompressZippedFiles>
                  <tarLongFileMode>posix</tarLongFileMode>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.cyclonedx</groupId><artifactId>cyclonedx-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>sbom</id>
                <phase>package</phase>
                <goals><goal>makeBom</goal></goals>
                <configuration>
                  <projectType>application</projectType>
                  <outputFormat>json</outputFormat>
                  <outputName>larchmq-${project.version}.cdx</outputName>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.vafer</groupId><artifactId>jdeb</artifactId>
            <executions>
              <execution>
                <id>deb</id>
                <!-- after the assembly, before the checksums -->
                <phase>pre-integration-test</phase>
                <goals><goal>jdeb</goal></goals>
                <configuration>
                  <deb>${project.build.directory}/larchmq-${project.version}.deb</deb>
                  <controlDir>${basedir}/src/main/deb</controlDir>
                  <dataSet>
                    <data>
                      <type>directory</type><src>${distribution}</src><excludes>bin/**,conf/**,lib/*.jsa*</excludes>
                      <mapper><type>perm</type><prefix>/opt/larchmq</prefix></mapper>
                    </data>
                    <data>
                      <type>file</type><src>${distribution}/bin/larchmq</src>
                      <mapper><type>perm</type><prefix>/opt/larchmq/bin</prefix><filemode>755</filemode></mapper>
                    </data>
                    <data>
                      <type>file</type><src>${distribution}/conf/larchmq.yaml</src><conffile>true</conffile>
                      <mapper><type>perm</type><prefix>/etc/larchmq</prefix><filemode>644</filemode></mapper>
                    </data>
                    <data>
                      <type>file</type><src>${distribution}/share/larchmq.service</src>
                      <mapper><type>perm</type><prefix>/usr/lib/systemd/system</prefix><filemode>644</filemode></mapper>
                    </data>
                    <data><type>template</type><paths><path>usr/bin</path><path>usr/share/bash-completion/completions</path></paths></data>
                    <data><type>link</type><linkName>/opt/larchmq/conf</linkName><linkTarget>/etc/larchmq</linkTarget></data>
                    <data><type>link</type><linkName>/usr/bin/larchmq</linkName><linkTarget>/opt/larchmq/bin/larchmq</linkTarget></data>
                    <data><type>link</type><linkName>/usr/share/bash-completion/completions/larchmq</linkName><linkTarget>/opt/larchmq/share/completion.bash</linkTarget></data>
                  </dataSet>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>checksums</id>
                <phase>verify</phase>
                <goals><goal>run</goal></goals>
                <configuration>
                  <target>
                    <checksum algorithm="SHA-256" fileext=".sha256" format="MD5SUM" forceoverwrite="true">
                      <fileset dir="${project.build.directory}" includes="larchmq-${project.version}.*" excludes="*.sha256"/>
                    </checksum>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- mvn -Pconsole verify: the console in a browser; needs chromium and chromedriver on the PATH -->
      <id>console</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <execution>
                <id>console</id>
                <phase>integration-test</phase>
                <goals><goal>test</goal></goals>
                <configuration>
                  <includes><include>**/*ConsoleIT.java</include></includes>
                  <argLine>-Xmx2g ${surefire.jvm.args} ${surefire.access.args}</argLine>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
