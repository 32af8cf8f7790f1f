<broker schedulePeriodForDestinationPurge="100">
  <destinationPolicy>
    <policyMap>
      <policyEntries>
        <policyEntry queue="exclusive.>" allConsumersExclusiveByDefault="true"/>
        <policyEntry queue="unused.>" gcInactiveDestinations="true" inactiveTimeoutBeforeGC="100"/>
      </policyEntries>
    </policyMap>
  </destinationPolicy>
</broker>
