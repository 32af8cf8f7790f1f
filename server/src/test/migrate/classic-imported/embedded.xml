<beans xmlns="http://www.springframework.org/schema/beans" xmlns:amq="http://activemq.org/config/1.0">
  <amq:broker useJmx="false">
    <amq:destinations><amq:queue id="orders" physicalName="${queue}"/></amq:destinations>
    <amq:plugins>
      <amq:simpleAuthenticationPlugin>
        <amq:users><amq:authenticationUser username="shop" password="secret-shop" groups="admin"/></amq:users>
      </amq:simpleAuthenticationPlugin>
    </amq:plugins>
    <amq:transportConnectors><amq:transportConnector uri="tcp://localhost:61620"/></amq:transportConnectors>
  </amq:broker>
</beans>
