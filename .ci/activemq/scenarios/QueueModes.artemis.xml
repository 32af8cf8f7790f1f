<core>
  <address-queue-scan-period>100</address-queue-scan-period>
  <address-settings>
    <address-setting match="exclusive.#"><default-exclusive-queue>true</default-exclusive-queue></address-setting>
    <address-setting match="exclusive.delayed.#"><redelivery-delay>3600000</redelivery-delay></address-setting>
    <address-setting match="last.#"><default-last-value-queue>true</default-last-value-queue></address-setting>
    <address-setting match="isin.#"><default-last-value-key>isin</default-last-value-key></address-setting>
    <address-setting match="unused.#">
      <auto-delete-queues>true</auto-delete-queues>
      <auto-delete-queues-delay>100</auto-delete-queues-delay>
    </address-setting>
  </address-settings>
</core>
