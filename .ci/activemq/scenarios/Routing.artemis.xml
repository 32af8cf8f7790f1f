<core>
  <address-settings>
    <address-setting match="failing.#">
      <max-delivery-attempts>1</max-delivery-attempts>
      <dead-letter-address>DLA</dead-letter-address>
      <auto-create-dead-letter-resources>true</auto-create-dead-letter-resources>
    </address-setting>
  </address-settings>
</core>
