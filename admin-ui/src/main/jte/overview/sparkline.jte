@import io.rollcall.text.Durations
@import io.rollcall.server.admin.web.chart.Sparkline
@import java.time.Duration
@param Sparkline line
@param Duration window
<svg class="sparkline" viewBox="0 0 120 24" preserveAspectRatio="none" aria-hidden="true"><path class="area" d="${line.area()}"/><path d="${line.line()}"/></svg>
<p class="small">@if(window.toMinutes() >= 60)Last hour@else Last ${Durations.describe(window)}@endif</p>
