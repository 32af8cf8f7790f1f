<addresses xmlns="urn:activemq:core">
  <address name="orders"><anycast><queue name="orders"/></anycast></address>
  <address name="work"><anycast><queue name="work.a"/></anycast></address>
  <address name="alerts"><multicast><queue name="high"><filter string="AMQPriority > 6"/></queue></multicast></address>
</addresses>
