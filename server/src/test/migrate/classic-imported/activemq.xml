<!-- An application's Spring context that imports its broker -->
<beans xmlns="http://www.springframework.org/schema/beans" xmlns:context="http://www.springframework.org/schema/context">
  <context:property-placeholder location="classpath:names.properties"/>
  <import resource="embedded.xml"/>
  <import resource="jetty.xml"/>
</beans>
