@import io.rollcall.server.admin.web.chart.FleetMap
@param FleetMap model
@if(!model.groups().isEmpty())
<pre id="fleet-cells" hidden>${model.json()}</pre>
@endif
