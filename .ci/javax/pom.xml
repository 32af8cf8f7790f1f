<!-- The class path of QpidCheck; the caller sets qpid-jms.version. -->
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>org.larchmq.ci</groupId>
  <artifactId>qpid-check</artifactId>
  <version>1</version>
  <dependencies>
    <dependency><groupId>org.apache.qpid</groupId><artifactId>qpid-jms-client</artifactId><version>${qpid-jms.version}</version></dependency>
  </dependencies>
</project>
