<!-- JGroupsBroadcast adds the port, the credentials and the gateway's addresses. -->
<config xmlns="urn:org:jgroups">
  <TCP bind_addr="127.0.0.1" port_range="0" enable_suspect_events="true" diag.enabled="false"/>
  <io.rollcall.jgroups.ROLLCALL_PING peer_tls="true"/>
  <MERGE3/>
  <FD_ALL3/>
  <VERIFY_SUSPECT2/>
  <pbcast.NAKACK2 use_mcast_xmit="false"/>
  <UNICAST3/>
  <pbcast.STABLE/>
  <pbcast.GMS print_local_addr="false"/>
</config>
