<scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.4.0" name="listed" init="1">
  <property name="e2d.discovery.type" value="example/listed"/>
  <service><provide interface="sh.crit.e2d.spi.discovery.DiscoveryProvider"/></service>
  <implementation class="com.example.listed.ListedPeers"/>
</scr:component>
