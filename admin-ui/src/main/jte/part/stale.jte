@import io.rollcall.text.Durations
@import java.time.Duration
@param Duration age
@if(!age.isZero())
    <p class="stale" role="note" data-testid="stale"><strong>Stale data.</strong>
        This gateway lost contact with etcd ${Durations.describe(Duration.ofSeconds(age.toSeconds()))} ago.
        It shows its last known state, and changes may fail.</p>
@endif
